//! What all slides inherit: the font, the colours, and the places and styles of the title, subtitle and footer.

use super::slide::{hex, placeholder, points, rectangle, slide_number, solid, tree};
use super::{DRAWING, MASTER_ID, PRESENTATION, RELATIONS};
use crate::review::deck::{FOOTER_AREA, FOOTER_SIZE, SUBTITLE_AREA, TITLE_AREA};
use maud::{Html, html};
use media::chart::plot::Color;
use media::chart::slide::labels::Area;
use media::chart::slide::theme::{SOFT, STRIPE, SUBTITLE, TEXT, TITLE};
use paint::color::{Rgb, WHITE};

/// A text whose place and style the master decides.
pub(super) struct Placeholder {
    /// Its `type` in PresentationML.
    pub(super) kind: &'static str,
    pub(super) index: usize,
    pub(super) name: &'static str,
    pub(super) size: f64,
    area: Area,
    color: Rgb,
    is_bold: bool,
    align: &'static str,
}

pub(super) const TITLE_PLACE: Placeholder = Placeholder {
    kind: "title",
    index: 0,
    name: "Title",
    size: TITLE,
    area: TITLE_AREA,
    color: TEXT,
    is_bold: true,
    align: "l",
};
pub(super) const SUBTITLE_PLACE: Placeholder = Placeholder {
    kind: "body",
    index: 1,
    name: "Subtitle",
    size: SUBTITLE,
    area: SUBTITLE_AREA,
    color: SOFT,
    is_bold: false,
    align: "l",
};
pub(super) const FOOTER_PLACE: Placeholder = Placeholder {
    kind: "ftr",
    index: 2,
    name: "Footer",
    size: FOOTER_SIZE,
    area: FOOTER_AREA,
    ..SUBTITLE_PLACE
};
pub(super) const NUMBER_PLACE: Placeholder = Placeholder {
    kind: "sldNum",
    index: 3,
    name: "Slide number",
    align: "r",
    area: Area {
        left: FOOTER_AREA.right,
        right: TITLE_AREA.right,
        ..FOOTER_AREA
    },
    ..FOOTER_PLACE
};

impl Placeholder {
    fn style(&self) -> Html {
        html! { a:lvl1pPr marL="0" indent="0" algn=(self.align) {
            a:buNone {}
            a:defRPr sz=(points(self.size)) b=(u8::from(self.is_bold)) { (solid(self.color)) a:latin typeface="+mn-lt" {} }
        } }
    }
}

fn placeholders(footer: &str) -> Html {
    let run = |text: &str| html! { a:r { a:t { (text) } } };
    let all = [
        (TITLE_PLACE, run("The finding")),
        (SUBTITLE_PLACE, run("What the slide shows")),
        (FOOTER_PLACE, run(footer)),
        (NUMBER_PLACE, slide_number(1)),
    ];
    tree(html! { @for (place, text) in all { p:sp {
        (placeholder(&place, place.index + 2))
        p:spPr { (rectangle(place.area)) }
        p:txBody {
            a:bodyPr lIns="0" tIns="0" rIns="0" bIns="0" anchor="ctr" { a:normAutofit {} }
            a:lstStyle { (place.style()) }
            a:p { (text) }
        }
    } } })
}

pub(super) fn master(footer: &str) -> Html {
    html! { p:sldMaster xmlns:a=(DRAWING) xmlns:p=(PRESENTATION) xmlns:r=(RELATIONS) {
        p:cSld {
            p:bg { p:bgRef idx="1001" { a:schemeClr val="bg1" {} } }
            (placeholders(footer))
        }
        (color_map())
        p:sldLayoutIdLst { p:sldLayoutId id=(MASTER_ID + 1) r:id="rId1" {} }
        p:txStyles { p:titleStyle { (TITLE_PLACE.style()) } p:bodyStyle { (SUBTITLE_PLACE.style()) } p:otherStyle {} }
    } }
}

fn color_map() -> Html {
    html! { p:clrMap bg1="lt1" tx1="dk1" bg2="lt2" tx2="dk2" accent1="accent1" accent2="accent2" accent3="accent3"
    accent4="accent4" accent5="accent5" accent6="accent6" hlink="hlink" folHlink="folHlink" {} }
}

/// An upright page with the slide above the speaker's notes.
fn notes_page(text: &str) -> Html {
    let place = |kind, index, name| {
        placeholder(
            &Placeholder {
                kind,
                index,
                name,
                ..SUBTITLE_PLACE
            },
            index + 1,
        )
    };
    let frame = |down| html! { p:spPr { (rectangle(Area::new((50.0, 850.0), down))) } };
    html! { p:cSld { (tree(html! {
        p:sp { (place("sldImg", 2, "Slide")) (frame((100.0, 550.0))) }
        p:sp { (place("body", 1, "Notes")) (frame((600.0, 1500.0))) p:txBody { a:bodyPr {} a:p { a:r { a:t { (text) } } } } }
    })) } }
}

pub(super) fn notes_master() -> Html {
    html! { p:notesMaster xmlns:a=(DRAWING) xmlns:p=(PRESENTATION) { (notes_page("The method")) (color_map()) } }
}

pub(super) fn notes(text: &str) -> Html {
    html! { p:notes xmlns:a=(DRAWING) xmlns:p=(PRESENTATION) { (notes_page(text)) } }
}

pub(super) fn layout(footer: &str) -> Html {
    html! { p:sldLayout xmlns:a=(DRAWING) xmlns:p=(PRESENTATION) preserve="1" {
        p:cSld name="Finding" { (placeholders(footer)) }
        p:clrMapOvr { a:masterClrMapping {} }
    } }
}

/// The standard asks for twelve colours, two fonts, and three styles of each kind.
pub(super) fn theme() -> Html {
    let rgb = |color| html! { a:srgbClr val=(hex(color)) {} };
    let accent = |at| rgb(Color::own(at).rgb());
    let font = html! { a:latin typeface="Arial" {} a:ea typeface="" {} a:cs typeface="" {} };
    let fill = html! { a:solidFill { a:schemeClr val="phClr" {} } };
    html! { a:theme xmlns:a=(DRAWING) name="Stormglass" { a:themeElements {
        a:clrScheme name="Stormglass" {
            a:dk1 { (rgb(TEXT)) } a:lt1 { (rgb(WHITE)) } a:dk2 { (rgb(SOFT)) } a:lt2 { (rgb(STRIPE)) }
            a:accent1 { (accent(0)) } a:accent2 { (accent(1)) } a:accent3 { (accent(2)) }
            a:accent4 { (accent(3)) } a:accent5 { (accent(4)) } a:accent6 { (accent(5)) }
            a:hlink { (accent(0)) } a:folHlink { (accent(3)) }
        }
        a:fontScheme name="Stormglass" { a:majorFont { (font) } a:minorFont { (font) } }
        a:fmtScheme name="Stormglass" {
            a:fillStyleLst { @for _ in 0..3 { (fill) } }
            a:lnStyleLst { @for _ in 0..3 { a:ln w="9525" { (fill) } } }
            a:effectStyleLst { @for _ in 0..3 { a:effectStyle { a:effectLst {} } } }
            a:bgFillStyleLst { @for _ in 0..3 { (fill) } }
        }
    } } }
}
