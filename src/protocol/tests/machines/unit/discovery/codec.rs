//! Tests of `discovery::codec`.

use bytes::BufMut;
use foca::Codec;
use foca::{Header, Member, Message, State};
use stormglass_protocol::discovery::codec::*;

const ONE: Identity = Identity {
    address: 7,
    since: 1 << 40,
};
const OTHER: Identity = Identity {
    address: u32::MAX,
    since: 0,
};

#[test]
fn every_message_is_read_as_it_was_written() {
    let probe_number = 255;
    let messages = [
        Message::Ping(1),
        Message::Ack(2),
        Message::PingReq {
            target: ONE,
            probe_number,
        },
        Message::IndirectPing {
            origin: ONE,
            probe_number,
        },
        Message::IndirectAck {
            target: OTHER,
            probe_number,
        },
        Message::ForwardedAck {
            origin: OTHER,
            probe_number,
        },
        Message::Announce,
        Message::Feed,
        Message::Gossip,
        Message::Broadcast,
        Message::TurnUndead,
    ];
    for message in messages {
        let header = Header {
            src: ONE,
            src_incarnation: 513,
            dst: OTHER,
            message,
        };
        let mut bytes = Vec::new();
        Plain.encode_header(&header, &mut bytes).unwrap();
        let mut rest = &bytes[..];
        assert_eq!(Plain.decode_header(&mut rest), Ok(header));
        assert!(rest.is_empty());
        for cut in 0..bytes.len() {
            assert_eq!(Plain.decode_header(&bytes[..cut]), Err(Unreadable));
        }
    }
}

#[test]
fn a_member_that_does_not_fit_leaves_nothing_behind() {
    for state in [State::Alive, State::Suspect, State::Down] {
        let member = Member::new(ONE, 3, state);
        let mut bytes = Vec::new();
        Plain.encode_member(&member, &mut bytes).unwrap();
        assert_eq!(bytes.len(), MEMBER);
        assert_eq!(Plain.decode_member(&bytes[..]), Ok(member.clone()));
        let mut small = Vec::new().limit(MEMBER - 1);
        assert_eq!(Plain.encode_member(&member, &mut small), Err(Unreadable));
        assert!(small.get_ref().is_empty());
    }
}
