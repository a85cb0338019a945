export const ORDERS = Array.from(
  { length: 120 },
  (_, i) => `order ${(i * i) % 997} is ${['new', 'paid', 'sent'][(i % 7) % 3]};`,
).join('');
/** From libzstd at level 5, with Huffman and FSE tables. */
export const ZSTD_ORDERS = Buffer.from(
  'KLUv/WAkB10KALJPIxTAZzkAREvEliW1tJCkTDLJxKrg4EHx6TUlKmpoZPtd9bRcKYvlSulyNaTcxzS0lnSWTuuHjO3Rt5V/wxFZFmUhYcXo' +
    'MhVCD79CUsPphPyKyBEzcnI5p0yW8FBL8hc/I3H+1yoikW2ac6qthVI073WMrepahj7CwOGgBoGAggEkHAYKBwKFKBgcDAYEAX+oMBRr+xkQ' +
    'QyGqbRAQQohAiARCig+EvSHsSk/l4n6VZLdePj44vyFPKhPotVagGW6xWJ0M0bs4BvtC5uEdQFPn6V9Eu9LwiAZ45Q4KPx5vyTesXk5ackro' +
    'iwDWq9vp40ak/R4o2B3N2KlE3PowYvZ8e932FJiSwQxsy9mlCUe0kX5Zx93ilVpGrTj3hD6zkSph34hynFlQBo5knn8Iu6IMr2Va+Sn/xPKo' +
    'GF1L9JilcjaLAqhRfECJgyk=',
  'base64',
);
