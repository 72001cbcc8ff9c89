//! Tests of `core::event`.

use engine::Payload;
use stormglass_cluster::core::event::*;

#[test]
fn every_kind_survives_packing() {
    let top: u32 = (1 << SLOT_BITS) - 1;
    for event in [
        Event::Arrival(0),
        Event::Think(1),
        Event::Finish(top.into()),
        Event::Deliver(3.into()),
        Event::Answer(4.into()),
        Event::Timer(top),
        Event::Fault(6),
        Event::ProcessStarted(7.into()),
        Event::SharedWork(8.into()),
        Event::Message(9.into()),
        Event::StationTimer(10.into()),
        Event::StepTimeout(11.into()),
        Event::Batch(12.into()),
        Event::Cores(13),
        Event::Rare(14),
    ] {
        assert_eq!(Event::unpack(event.pack()), event);
    }
}
