//! How much more a text looks like a token than like words.

/// For each letter from `a` to `z`, those that often follow it and those that sometimes do, in identifiers of Python, Go and
/// Java. Often is at least 0.8 times as often as by chance, and sometimes at least 0.12 times.
#[rustfmt::skip]
const FOLLOWERS: [(&str, &str); 26] = [
    ("bcdgilmnprstuy", "aefhkvwxz"), ("aeilorsu", "bcdfjmnpty"), ("acehiklortu", "bdfmnpsy"),
    ("adeiorsu", "bcfgjlmnptvy"), ("abcdefgilmnpqrstvwx", "hkouy"), ("aefilor", "bcdnstuy"),
    ("aehinors", "cglmtu"), ("aeiot", "lmrsuy"), ("abcdefglmnoprstvz", "kx"),
    ("", "aeosu"), ("ei", "aglnostuwy"), ("adeilostuy", "bcfgkmnprv"),
    ("aeimopu", "bdlsty"), ("acdefgiostu", "bhjklmnprvwy"), ("bcdglmnoprstuvw", "aefikxy"),
    ("aehiloprstu", "cdfkny"), ("u", "ls"), ("acdegimnorstuy", "bfklpvw"),
    ("acehilopstuy", "dfgkmnqrvw"), ("acehilorstuy", "bdfgmnpvwz"), ("abceilmnprst", "dfgo"),
    ("aei", "o"), ("ai", "ehlnors"), ("pt", "ceimx"),
    ("p", "abceilmnost"), ("e", "aio"),
];

/// Words around a stretch make it likelier an abbreviation, as in `ClientVpnEndpoint`. It then needs so much more.
const BONUS_OF_WORDS: i32 = 3;

/// The score of a text, or of its most random stretch, so that words around a token do not hide it. A score is roughly the
/// logarithm of how much likelier chance is than language to give these pairs of characters.
pub(super) fn randomness(text: &str) -> i32 {
    let (mut of_text, mut of_stretch, mut highest) = (0, 0, 0);
    for pair in text.as_bytes().windows(2) {
        let score = of_pair(pair[0], pair[1]);
        of_text += score;
        of_stretch = (of_stretch + score).max(0);
        highest = highest.max(of_stretch);
    }
    of_text.max(highest - BONUS_OF_WORDS)
}

fn of_pair(first: u8, second: u8) -> i32 {
    if !first.is_ascii_alphanumeric() || !second.is_ascii_alphanumeric() {
        return -1;
    }
    if first.is_ascii_digit() || second.is_ascii_digit() {
        return 2 * i32::from(first.is_ascii_digit() != second.is_ascii_digit());
    }
    // A new word of `camelCase` may begin with any letter.
    if first.is_ascii_lowercase() && second.is_ascii_uppercase() {
        return 2;
    }
    let (often, sometimes) = FOLLOWERS[usize::from(first.to_ascii_lowercase() - b'a')];
    let second = second.to_ascii_lowercase();
    if often.as_bytes().contains(&second) {
        -1
    } else if sometimes.as_bytes().contains(&second) || is_vowel(first) != is_vowel(second) {
        // Any language alternates vowels and consonants.
        i32::from(is_vowel(first) == is_vowel(second))
    } else {
        3
    }
}

fn is_vowel(letter: u8) -> bool {
    b"aeiouy".contains(&letter.to_ascii_lowercase())
}
