// An open load test: a scenario for each step of the plan.
import http from 'k6/http';

const plan = JSON.parse(__ENV.PLAN);
const step = (rate, index) => ({
  executor: 'constant-arrival-rate',
  rate,
  startTime: `${index * plan.step_s}s`,
  duration: `${plan.step_s}s`,
  preAllocatedVUs: 2 * rate,
});

export const options = {
  scenarios: Object.fromEntries(plan.rates.map((rate, i) => [`step${i + 1}`, step(rate, i)])),
};

export default function () {
  let left = Math.random();
  const [request] = Object.entries(plan.shares).find(([, share]) => (left -= share) < 1e-9);
  const [method, name] = request.split(' ');
  const item = Math.floor(Math.random() * 1000);
  const body = method === 'GET' ? null : JSON.stringify({ item });
  http.request(method, plan.host + name.replace(':id', item), body, {
    headers: { 'Content-Type': 'application/json' },
    tags: { name },
    timeout: '5s',
  });
}
