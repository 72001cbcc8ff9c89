use super::*;

#[test]
fn an_operation_loses_its_values() {
    for (text, expected) in [
        ("GET /orders/17/items?full=1", "GET /orders/*/items"),
        ("/cart;jsessionid=0123abcdef/items", "/cart/items"),
        ("/v1/jobs/20270105:cancel", "/v1/jobs/*:cancel"),
        ("/invoices/123.pdf", "/invoices/*.pdf"),
        ("GET https://bob:pw@pay:8443/v1", "GET https://pay:8443/v1"),
        ("http://web:80/by/a@b.org/cart", "http://web:80/by/*/cart"),
        ("https://bob:pw@pay/v1?key=a@secret", "https://"),
        ("SELECT a FROM b WHERE c='it\\'s", "SELECT a FROM b WHERE c"),
        ("INSERT INTO \"b\" VALUES (1)", "INSERT INTO \"b\""),
        ("HGET cart:anna total", "HGET cart"),
        ("SET greeting hello", "SET"),
        ("/profiles/olga-petrenko/posts", "/profiles/*/posts"),
        ("exports.john.doe.ready send", "exports.*.ready send"),
        ("/posts/42-my-first-post", "/posts/*"),
        ("login as Tr0ub4dor&3", "login as *"),
        ("/by/user123", "/by/*"),
        ("mail anna@example.com", "mail *"),
        ("TC01_Login_x9QpLm2Vw7Rt", "TC01_Login_*"),
        ("curl Authorization: Basic abc", "curl Authorization:"),
    ] {
        assert_eq!(operation(text, "*"), expected);
        assert_eq!(operation(expected, "*"), expected);
    }
    assert_eq!(store_operation("auth marmalade", "*"), "auth");
}

#[test]
fn what_programmers_have_named_stays() {
    for text in [
        "GET /users/{userId}/orders/:id/<int:n>",
        "Api::V1::Users::V2Controller#show",
        "reviews.shop.svc.cluster.local:9080/*",
        "/google.pubsub.v1.Publisher/Publish",
        "pg.query:SELECT shop",
        "Set up today's deals",
        "GET home page",
        "web-7d9f8b6c5d-x2x4z",
        "gke-prod-default-pool-3f2a9c81-x7kq",
        "ip-192-168-100-123.ec2.internal",
        "users:8080",
        "maria-db",
        "/tax/form1040/2-factor",
        "web@docker",
        "注文",
    ] {
        assert_eq!([operation(text, "*"), name(text)], [text; 2]);
    }
}

#[test]
fn names_stay_apart_but_not_by_their_passwords() {
    let [one, other] = ["4915112345678", "4915112345679"].map(|it| name(&format!("sms-{it}")));
    assert!(one != other && one.starts_with("sms-anon") && name(&one) == one);
    assert_eq!(name("postgres://app:pw@db/shop"), "postgres://db/shop");
    assert_eq!(name("Server=db;Password=pw"), "db");
}

#[test]
fn a_sentence_loses_only_what_it_quotes() {
    let own = "With HTTP/2, `{see: \"it\"}`. Is it 1000000000/s? Pass `--set zones.vm.cores=1` (x9QpLm2Vw7Rt.json:3).";
    assert_eq!(sentence(own, &|word| word.contains(".json")), own);
    let quoting = "`https://bob:pw@pay/v1?key=1` and DB_PASSWORD=pw are left out";
    let expected = "`https://pay/v1` and DB_PASSWORD=* are left out";
    assert_eq!(sentence(quoting, &|_| false), expected);
}

/// The lengths are those of 96 bits, the least that a token should have.
#[test]
fn nearly_every_random_token_is_masked() {
    const LOWER: &str = "abcdefghijklmnopqrstuvwxyz";
    let upper = LOWER.to_uppercase();
    let mut random = fastrand::Rng::with_seed(1);
    for (alphabet, length) in [
        ("0123456789abcdef".to_owned(), 24),
        (format!("{upper}234567"), 20),
        (format!("{LOWER}0123456789"), 20),
        (format!("{LOWER}{upper}0123456789-_"), 16),
    ] {
        let letters = Vec::from_iter(alphabet.chars());
        let kept = (0..2000).filter(|_| {
            let draws = (0..length).map(|_| letters[random.usize(0..letters.len())]);
            operation(&format!("/a/{}", String::from_iter(draws)), "*") != "/a/*"
        });
        assert!(kept.count() <= 20, "{alphabet}");
    }
}

#[test]
fn any_text_can_be_filtered() {
    let parts = Vec::from_iter("/ // : :// @ ? # ; = ' \" . - _ é 注 a Z 7 SET token".split(' '));
    let mut random = fastrand::Rng::with_seed(2);
    for _ in 0..20_000 {
        let mut draw = || *parts.get(random.usize(0..=parts.len())).unwrap_or(&" ");
        let text = String::from_iter((0..8).map(|_| draw()));
        assert!(!name(&text).contains('?'), "{text}");
    }
}
