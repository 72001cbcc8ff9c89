//! The names of people, which read like any other words, and so are known only by a list.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::LazyLock;

/// Frequent given names of several languages, without those that are also words, such as `mark`, `bill` and `max`.
const GIVEN_NAMES: &str = "aaron abdul abigail adam adrian agnieszka ahmed aisha akira alan albert alberto alejandro alessandro alex alexander \
    alexandra alexei alice alicia amanda amelia amina amir amit amy ana ananya anders andre andrea andreas andrei andrew \
    angela anita anja anna anne anthony antonio arjun arthur ashley astrid barbara beatriz benjamin bernd bjorn bob brandon \
    brenda brian bruno camila carl carla carlos carmen carol caroline catherine charles charlotte chiara chloe chris \
    christian christina christine christopher claire clara claudia cristina daniel daniela david deborah deepak dennis diana \
    diego dmitri dmitry donna dorothy edward elena elif elisabeth elizabeth emily emma eric erik eva fatima felipe fernando \
    fiona francesca francesco francisco francois gabriel gabriela gary george giovanni giulia giuseppe gregory hannah hans \
    hassan heike helen helena henrik henry hiroshi hussein ian ibrahim igor ines ingrid irina isabel isabella ivan jack \
    jacob jacques jakob james jane janet jason javier jean jeffrey jennifer jens jeremy jessica joan joanna joao joe johan \
    johann johanna john jonas jonathan jorge jose joseph joshua juan julian julie jurgen justin karen karin karl katarzyna \
    kate katharina katherine kathleen kenji kenneth kevin kimberly klaus kofi kwame larry lars laura lauren layla leila lena \
    leon liam linda lisa luca lucas lucia lucy luis luisa lukas magdalena manuel marco marcus margaret maria marie mario \
    marta martha martin mary mateo matteo matthew matthias megan mehmet mei melissa mia michael michelle miguel mike mikhail \
    mohamed mohammed monica monika muhammad mustafa nadia nancy naomi natalia natalie natasha nathan neha nicholas nicolas \
    nicole nikolai nina noah nora olga oliver olivia omar pablo paolo patricia patrick paul paula pedro peter petra philip \
    philipp pierre piotr pooja priya rachel rafael rahul raj rajesh ravi raymond rebecca ricardo richard robert roberto \
    ronald rosa ruth ryan sabine samantha samuel sandra sanjay sara sarah scott sean sebastian sergei sergio sharon silvia \
    simon sofia sophia sophie stefan stephanie stephen steve steven sunil susan susanne sven svetlana takashi tatiana teresa \
    thomas tim timothy tobias tom tomasz tyler ursula uwe valentina vanessa victor victoria vikram vladimir walter wei \
    william wolfgang yuki yusuf zainab zoe";

/// The text with a mask for each given name that another word follows, as in `anna.smith`. One at its very start stays: a
/// service may be called `maria-db`.
pub(super) fn without_people<'t>(text: &'t str, mask: &dyn Fn(&str) -> String) -> Cow<'t, str> {
    static KNOWN: LazyLock<BTreeSet<&str>> = LazyLock::new(|| GIVEN_NAMES.split(' ').collect());
    let (mut kept, mut done, mut start) = (String::new(), 0, 0);
    for piece in text.split_inclusive(|c: char| !c.is_alphabetic()) {
        let end = start + piece.len();
        if let Some(word) = piece.strip_suffix(['.', '-', '_', '+', ' '])
            && start > done
            && text[end..].starts_with(char::is_alphabetic)
            && KNOWN.contains(&*word.to_ascii_lowercase())
        {
            let after = text[end..].trim_start_matches(char::is_alphabetic);
            kept += &text[done..start];
            done = text.len() - after.len();
            kept += &mask(&text[start..done]);
        }
        start = end;
    }
    if done == 0 {
        text.into()
    } else {
        (kept + &text[done..]).into()
    }
}
