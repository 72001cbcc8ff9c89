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
    let bytes = text.as_bytes();
    for (at, pair) in bytes.windows(2).enumerate() {
        let next = bytes.get(at + 2).copied().unwrap_or(b' ');
        let score = of_pair(pair[0], pair[1]) + of_early_end(pair[0], pair[1], next);
        of_text += score;
        of_stretch = (of_stretch + score).max(0);
        highest = highest.max(of_stretch);
    }
    of_text.max(highest - BONUS_OF_WORDS)
}

/// Words are seldom over after one or two letters, as in `aB7` and `XyZ`, whereas chance changes the case all the time.
/// The `V` of `getV2` is usual.
fn of_early_end(first: u8, second: u8, next: u8) -> i32 {
    const SHORT_WORDS: [&[u8; 2]; 16] = [
        b"As", b"At", b"By", b"Db", b"Do", b"Id", b"In", b"Ip", b"Is", b"Me", b"My", b"No", b"Of",
        b"On", b"Or", b"To",
    ];
    if !next.is_ascii_uppercase() && !next.is_ascii_digit() {
        return 0;
    }
    match (first.is_ascii_uppercase(), second) {
        // Such a word also makes up for the change of case before it.
        (true, _) if SHORT_WORDS.contains(&&[first, second]) => -1,
        (true, b'a'..=b'z') => 2,
        (false, b'A'..=b'Z') if first.is_ascii_lowercase() && second != b'V' => 2,
        _ => 0,
    }
}

fn of_pair(first: u8, second: u8) -> i32 {
    if !first.is_ascii_alphanumeric() || !second.is_ascii_alphanumeric() {
        // Counted once for each separator.
        return -i32::from(first.is_ascii_alphanumeric());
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
