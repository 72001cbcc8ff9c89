// A load test by `stormglass export --k6`. Its thresholds hold if the system is as good as its model predicts.
//
//   k6 run -e BASE_URL=http://HOST:PORT --out json=result.json THIS_FILE
//   stormglass validate MODEL.yaml --against result.json
//
// A variable in a path becomes a random number up to `-e IDS=N`, by default 1. Where a path is null, no trace has shown
// it: write it. A workload may also get a `url` in place of BASE_URL, a `body` and `headers`.
/* global __ENV */
import http from "k6/http";
import { sleep } from "k6";

/**
 * @typedef {object} Workload
 * @property {string} name
 * @property {string} method
 * @property {string | null} path
 * @property {string} [url]
 * @property {string} [body]
 * @property {Record<string, string>} [headers]
 * @property {[number, number][]} [stages] The seconds in which the requests per second change to a value.
 * @property {boolean} [isRandom] Whether requests arrive at random.
 * @property {number} [users] Or users that wait for each answer, and then for `think` seconds on average.
 * @property {number} [think]
 * @property {[number, number]} [p95] Milliseconds of successful requests: as predicted, and the threshold.
 * @property {[number, number]} [failed] The share of failed requests: as predicted, and the threshold.
 */

const SECONDS = 0;
/** @type {Workload[]} */
const WORKLOADS = [];

/** @param {Workload} workload */
const peak = ({ stages = [] }) => Math.max(...stages.map(([, rate]) => rate));
/**
 * k6 starts requests at even gaps. A random delay of up to many gaps makes them arrive at random.
 * @param {Workload} workload
 */
const spread = workload => (workload.isRandom ? Math.min(10, 50 / peak(workload)) : 0);

/** @param {Workload} workload */
function scenario(workload) {
  const { users, stages = [], p95 = [0, 0] } = workload;
  if (users) return { executor: "constant-vus", vus: users, duration: `${SECONDS}s` };
  const perHour = (/** @type {number} */ rate) => Math.round(3600 * rate);
  const vus = Math.ceil(10 + peak(workload) * (spread(workload) + p95[1] / 1000));
  return {
    executor: "ramping-arrival-rate",
    timeUnit: "1h",
    stages: stages.map(([seconds, rate]) => ({ duration: `${Math.round(1000 * seconds)}ms`, target: perHour(rate) })),
    preAllocatedVUs: vus,
    maxVUs: 10 * vus,
  };
}

export const options = {
  discardResponseBodies: true,
  scenarios: Object.fromEntries(WORKLOADS.map((it, at) => [`workload${at}`, { ...scenario(it), env: { AT: `${at}` } }])),
  thresholds: Object.fromEntries([
    // Otherwise the system did not get the whole load.
    ["dropped_iterations", ["count==0"]],
    ...WORKLOADS.flatMap(({ name, p95, failed }) => [
      ...(p95 ? [[`http_req_duration{name:${name},expected_response:true}`, [`p(95)<=${p95[1]}`]]] : []),
      ...(failed ? [[`http_req_failed{name:${name}}`, [`rate<=${failed[1]}`]]] : []),
    ]),
  ]),
};

export function setup() {
  for (const { name, url, path } of WORKLOADS) {
    if (!(url ?? __ENV.BASE_URL)) throw new Error("name the system under test with -e BASE_URL=http://HOST:PORT");
    if (path === null) console.warn(`no trace has shown the path of ${name}: it asks for /`);
  }
}

export default function () {
  const workload = WORKLOADS[Number(__ENV.AT)];
  const { name, method, path, url, body, headers, think } = workload;
  sleep(think ? -think * Math.log(1 - Math.random()) : spread(workload) * Math.random());
  const id = () => `${1 + Math.floor(Math.random() * Number(__ENV.IDS ?? 1))}`;
  const filled = (path ?? "/").replace(/(?<=\/)[{<:*][^/]*/g, id);
  http.request(method, (url ?? __ENV.BASE_URL).replace(/\/$/, "") + filled, body, { headers, tags: { name } });
}
