// Keeps one CPU busy until it is killed or its parent exits.
const isOrphan = () => process.ppid === 1;
while (!isOrphan()) for (let i = 0; i < 1e8; i++);
