const cpuMs = () => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
};

// The mean loss of as many simulated years as fit in `ms` of CPU time. With a budget in place of a
// count, the capacity hardly depends on the speed of the processor.
exports.simulate = (ms) => {
  const end = cpuMs() + ms;
  let years = 0, loss = 0;
  do {
    for (let year = 0; year < 5000; year++) loss -= Math.log(1 - Math.random());
    years += 5000;
  } while (cpuMs() < end);
  return loss / years;
};
