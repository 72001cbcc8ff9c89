"""Each way to break or widen the public API is refused."""

import pytest
from items import problems

OLD = {"a::Old", "a::Old has only x"}


@pytest.mark.parametrize(
    ("today", "breaks", "additions", "refused"),
    [
        (OLD, [], [], []),
        ({"a::Old", "a::Old has only x y"}, [], [], ["a::Old has only x"]),
        ({"a::Old"}, ["a::Old has only x"], [], ["a::Old has only x"]),
        (OLD | {"a::New"}, [], [], ["a::New"]),
        (OLD | {"a::New"}, [], ["a::New"], []),
        (OLD, [], ["a::New"], ["a::New"]),
        (OLD | {"a::New", "a::New has only x"}, [], ["a::New"], ["a::New has only x"]),
        (OLD | {"b::Old", "b::Old has only x"}, [], ["b::Old"], []),
    ],
)
def test_problems(
    today: set[str], breaks: list[str], additions: list[str], refused: list[str]
) -> None:
    found = problems(today, {"d333983": OLD}, set(breaks), set(additions))
    assert [fact for _, fact in found] == refused
