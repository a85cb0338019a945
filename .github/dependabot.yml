# The actions are pinned by commit and most packages by version, so neither gets a fix without these updates.
# The cooldown leaves time for a malicious release to be withdrawn. It does not delay security updates.
version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /tools/site]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ['*']
