// The nodes, and the services that share each of them; shown on demand.
import { all, make, one } from "../../report/media/html/assets/dom.js";
import { formatted } from "../../report/media/html/assets/figures.js";
import { rebuild } from "./elements.js";
import { select, selected } from "./parts.js";
import { outlined } from "./session.js";
import { framed } from "./timeline.js";

/** @param {Outline["machines"][number]} machine */
function machineCard({ name, instances }) {
  const services = Object.entries(instances).map(([service, count]) => make("span", { title: service }, count > 1 ? `${service} ×${count}` : service));
  return make("button", { type: "button", name, onclick: () => select(`node ${name}`) }, make("b", {}, name, make("small")), ...services);
}

export function enableMachines() {
  const list = one("#machines"), toggle = one("#show-machines");
  toggle.onclick = () => { toggle.ariaPressed = String(!list.toggleAttribute("hidden")); };
  outlined.listen(({ outline: { machines } }) => {
    toggle.hidden = !machines.length;
    rebuild(list, machines, () => machines.map(machineCard));
  });
  selected.listen(({ part }) => all("span", list).forEach(service => service.classList.toggle("selected", service.title === part?.name)));
  framed.listen(({ timeline, at }) => {
    for (const card of /** @type {HTMLButtonElement[]} */ (all("button", list))) {
      const busy = timeline.machines[card.name]?.busy[at];
      one("small", card).textContent = typeof busy === "number" ? ` CPU utilization ${formatted("share", busy)}` : "";
    }
  });
}
