//! Tests of `cause::chains`.

use stormglass_cluster::cause::chains::*;
use stormglass_cluster::cause::{ChainId, Link, RootCause};

#[test]
fn equal_chains_share_an_id_and_list_their_links_in_order() {
    let mut chains = Chains::default();
    let slow = Link::Computing {
        service: 1,
        why: RootCause::Fault(0),
    };
    let end = chains.push(slow, ChainId::EMPTY);
    let one = chains.push(Link::Waiting { edge: 3 }, end);
    let other = chains.push(Link::Waiting { edge: 4 }, end);
    assert_ne!(one, other);
    assert_eq!(chains.push(Link::Waiting { edge: 3 }, end), one);
    let links: Vec<_> = chains.links(one).collect();
    assert_eq!(links, [Link::Waiting { edge: 3 }, slow]);
    assert_eq!(chains.links(ChainId::EMPTY).count(), 0);
}

#[test]
fn neither_a_circle_nor_too_many_chains_use_up_the_memory() {
    let mut chains = Chains::default();
    let mut chain = ChainId::EMPTY;
    for edge in 0..1_000 {
        chain = chains.push(Link::Waiting { edge: edge % 2 }, chain);
    }
    assert_eq!(chains.links(chain).count(), MAX_LENGTH as usize);
    for edge in 0..3 * MAX_CHAINS {
        chains.push(Link::Limited { edge }, ChainId::EMPTY);
    }
    assert_eq!(chains.nodes.len(), MAX_CHAINS);
}
