//! How instances keep their leases with `preset: eureka`, after Eureka 2.0.4 in Spring Cloud 2025.0. An instance talks to one
//! server until that fails (`RetryableEurekaHttpClient`), and the server passes each change on to its peers
//! (`PeerEurekaNode`).

use super::events::{LeaseAnswer, LeaseChange, LeaseRequest, LeaseSender};
use super::leases::{RegistryHost, Renewals};
use super::{Message, ServiceDiscovery, TimerKind, purpose};
use crate::core::{Address, Core, Reach};
use clock::Duration;
use engine::{Bits, Keyed};
use protocol::discovery::{Subscriber, SubscriberAction, SubscriberConfig, SubscriberTimer};

/// How long Spring's client waits for a connection or a response (`eureka.client.restclient.timeout`).
const SPRING_TIMEOUT: Duration = Duration::from_secs(180);

/// The heartbeats of one instance.
#[derive(Debug)]
pub(super) struct EurekaClient {
    /// They choose their server and their time as the fetches of a list do.
    task: Subscriber,
    is_registered: bool,
}

impl EurekaClient {
    pub(super) fn new(task: Subscriber) -> Self {
        Self {
            task,
            is_registered: true,
        }
    }

    pub(super) fn servers(&self) -> u32 {
        self.task.config().registries
    }
}

impl ServiceDiscovery {
    /// The periodic requests of a client. Each client shuffles the servers again and again (`ResolverUtils`), so it uses any of
    /// them, and any is at the head of its list.
    pub(super) fn eureka_task(
        &self,
        core: &Core,
        client: Address,
        refresh: Duration,
        hosts: (u32, u32),
    ) -> Subscriber {
        let owner = match client {
            Address::Instance(id) => core.instances[id].place_key(),
            Address::Clients(workload) => !u64::from(workload),
            Address::Nowhere => unreachable!("a client is somewhere"),
        };
        let key = Keyed::child(Keyed::child(self.key, purpose::SERVER), owner);
        let config = SubscriberConfig {
            refresh,
            timeout: SPRING_TIMEOUT,
            registries: hosts.1,
        };
        let servers = self.hosts[hosts.0 as usize..][..hosts.1 as usize].iter();
        let running = servers.filter(|it| !it.is_absent(core)).count() as u32;
        let mut bits = Keyed::new(key);
        Subscriber::supervised(config, bits.below(running), bits.below(running))
            .expect("a model's intervals are above 0")
    }

    fn eureka_client(&mut self, client_id: u32) -> &mut EurekaClient {
        match &mut self.lease_clients[client_id as usize].machine {
            Renewals::Eureka(client) => client,
            Renewals::Plain(_) => unreachable!("only clients of Eureka get here"),
        }
    }

    /// The first heartbeat of a process is due after `first`.
    pub(super) fn start_eureka_client(
        &mut self,
        core: &mut Core,
        client_id: u32,
        first: Duration,
        is_registered: bool,
    ) {
        let first_number = self.first_number(self.lease_clients[client_id as usize].instance);
        let (client, mut actions) = (self.eureka_client(client_id), Vec::new());
        client.is_registered = is_registered;
        if !is_registered {
            client.task.restart(first_number);
        }
        client.task.start(core.now, first, &mut actions);
        self.apply_heartbeat_actions(core, client_id, actions);
    }

    pub(super) fn on_eureka_timer(
        &mut self,
        core: &mut Core,
        client_id: u32,
        timer: SubscriberTimer,
    ) {
        let mut actions = Vec::new();
        self.eureka_client(client_id)
            .task
            .on_timer(core.now, timer, &mut actions);
        self.apply_heartbeat_actions(core, client_id, actions);
    }

    fn apply_heartbeat_actions(
        &mut self,
        core: &mut Core,
        client_id: u32,
        actions: Vec<SubscriberAction>,
    ) {
        let client = &self.lease_clients[client_id as usize];
        let (slot, first_host) = (client.instance, client.host);
        if core.instances[slot].terminating {
            return;
        }
        let change = if self.eureka_client(client_id).is_registered {
            LeaseChange::Renew
        } else {
            LeaseChange::Register
        };
        for action in actions {
            match action {
                SubscriberAction::SetTimer(timer, at) => {
                    let kind = TimerKind::EurekaHeartbeat { client_id, timer };
                    self.set_timer(core, at, Address::Instance(slot), kind);
                }
                SubscriberAction::Fetch { registry, number } => {
                    let request = LeaseRequest {
                        client_id,
                        instance: core.instances[slot].id,
                        change,
                        host: first_host + registry,
                        sender: LeaseSender::Heartbeat(number),
                    };
                    self.send_lease_request(core, request);
                }
            }
        }
    }

    /// An instance that stops returns its lease to the first of its servers that does not refuse the connection.
    pub(super) fn leave_eureka(&mut self, core: &mut Core, client_id: u32) {
        let preferred = self.eureka_client(client_id).task.preferred() as usize;
        let client = &self.lease_clients[client_id as usize];
        let from = Address::Instance(client.instance);
        let mut hosts = client
            .hosts()
            .cycle()
            .skip(preferred)
            .take(client.hosts().len());
        let accepts = |host: &u32| {
            let host = &self.hosts[*host as usize];
            !host.is_absent(core) && host.reach(core, from, Duration::MAX) != Reach::Refuses
        };
        if let Some(host) = hosts.find(accepts) {
            let request = LeaseRequest {
                client_id,
                instance: core.instances[client.instance].id,
                change: LeaseChange::Cancel,
                host,
                sender: LeaseSender::Instance,
            };
            self.send_lease_request(core, request);
        }
    }

    /// The sender of a request, and its server.
    fn route_of(&self, request: LeaseRequest) -> (Address, Address) {
        let from = match request.sender {
            LeaseSender::Peer(peer) => self.hosts[peer as usize].address,
            _ => Address::Instance(self.lease_clients[request.client_id as usize].instance),
        };
        (from, self.hosts[request.host as usize].address)
    }

    fn send_lease_request(&mut self, core: &mut Core, request: LeaseRequest) {
        if self.hosts[request.host as usize].is_absent(core) {
            return self.on_lease_answer(core, request, LeaseAnswer::Refused);
        }
        let service = self.lease_clients[request.client_id as usize].service;
        self.send(
            core,
            service,
            self.route_of(request),
            Message::ChangeLease(request),
        );
    }

    pub(super) fn on_lease_request(&mut self, core: &mut Core, request: LeaseRequest) {
        let client = &self.lease_clients[request.client_id as usize];
        let Some(registry) = &mut self.hosts[request.host as usize].registry else {
            return self.answer_lease_request(core, request, LeaseAnswer::Refused);
        };
        let (holder, hosts) = (request.instance.into(), client.hosts());
        match request.change {
            LeaseChange::Register => registry.register(core.now, holder, client.terms),
            LeaseChange::Cancel => registry.cancel(holder),
            LeaseChange::Renew => {
                if !registry.renew(core.now, holder) {
                    return self.answer_lease_request(core, request, LeaseAnswer::Unknown);
                }
            }
        }
        self.answer_lease_request(core, request, LeaseAnswer::Done);
        if !matches!(request.sender, LeaseSender::Peer(_)) {
            let sender = LeaseSender::Peer(request.host);
            for host in hosts.filter(|host| *host != request.host) {
                self.send_lease_request(
                    core,
                    LeaseRequest {
                        host,
                        sender,
                        ..request
                    },
                );
            }
        }
    }

    /// Sends the answers that make a difference to their receivers.
    pub(super) fn answer_lease_request(
        &self,
        core: &mut Core,
        request: LeaseRequest,
        answer: LeaseAnswer,
    ) {
        if matches!(request.sender, LeaseSender::Heartbeat(_)) || answer == LeaseAnswer::Unknown {
            let service = self.lease_clients[request.client_id as usize].service;
            let (from, to) = self.route_of(request);
            self.send(
                core,
                service,
                (to, from),
                Message::LeaseAnswer(request, answer),
            );
        }
    }

    pub(super) fn on_lease_answer(
        &mut self,
        core: &mut Core,
        request: LeaseRequest,
        answer: LeaseAnswer,
    ) {
        let client_id = request.client_id;
        let registration = LeaseRequest {
            change: LeaseChange::Register,
            ..request
        };
        match (request.sender, answer) {
            (LeaseSender::Heartbeat(number), LeaseAnswer::Refused) => {
                let mut actions = Vec::new();
                self.eureka_client(client_id)
                    .task
                    .on_failed(core.now, number, &mut actions);
                self.apply_heartbeat_actions(core, client_id, actions);
            }
            (LeaseSender::Heartbeat(number), _) => {
                let slot = self.lease_clients[client_id as usize].instance;
                let client = self.eureka_client(client_id);
                if client.task.on_list(number) {
                    client.is_registered = true;
                    if answer == LeaseAnswer::Unknown && !core.instances[slot].terminating {
                        let sender = LeaseSender::Instance;
                        self.send_lease_request(
                            core,
                            LeaseRequest {
                                sender,
                                ..registration
                            },
                        );
                    }
                }
            }
            (LeaseSender::Peer(own), LeaseAnswer::Unknown) => {
                let (registry, holder) = (
                    &self.hosts[own as usize].registry,
                    u32::from(request.instance),
                );
                if registry
                    .as_ref()
                    .is_some_and(|it| it.instances().any(|other| other == holder))
                {
                    self.send_lease_request(core, registration);
                }
            }
            _ => {}
        }
    }

    /// A server that has restarted registers the instances that a peer has. It does so only if it is a client itself, and
    /// so expects no phantom (`EurekaServerAutoConfiguration` of Spring Cloud Netflix 4.3.0).
    pub(super) fn copy_from_peer(&mut self, core: &Core, number: u32) {
        let host = &self.hosts[number as usize];
        let (Address::Instance(own), Some((_, 0))) = (host.address, host.spring) else {
            return;
        };
        let is_peer = |other: &&RegistryHost| {
            let Address::Instance(id) = other.address else {
                return false;
            };
            id != own
                && core.instances[id].service == core.instances[own].service
                && core.reach(host.address, id, Duration::MAX) == Reach::Responds
        };
        let peer = self
            .hosts
            .iter()
            .filter(is_peer)
            .find_map(|peer| peer.registry.clone());
        if let (Some(peer), Some(registry)) = (peer, &mut self.hosts[number as usize].registry) {
            registry.copy_leases(core.now, &peer);
        }
    }
}
