"""Runs Vowpal Wabbit's contextual bandit on an audience of the benchmark of offers, and prints its gain.

    go run ./bench/quality -offers -export -part usual -seed 101 | python3.14 bench/quality/vowpal_wabbit.py [OPTION...]

The options are Vowpal Wabbit's, and are added to those in BANDIT. requirements.txt pins the version.
"""

import itertools
import json
import random
import sys
from typing import TypedDict

from vowpalwabbit import Workspace

# Action-dependent features, every trait crossed with the action, and the product's share of exploration.
BANDIT = ["--cb_explore_adf", "--quadratic", "CA", "--epsilon", "0.08", "--quiet"]


class Trigger(TypedDict):
    """The type trigger of offer_population.go."""

    id: str
    day: int
    customer: int
    rates: list[float]
    draw: float


class Audience(TypedDict):
    """The type audience of offer_population.go."""

    actions: list[str]
    customers: list[dict[str, str]]
    triggers: list[Trigger]
    scored: int


def format_example(traits: dict[str, str], actions: list[str]) -> list[str]:
    """Returns a line for the customer, and then a line for each action."""
    features = " ".join(f"{name}={value}" for name, value in sorted(traits.items()))
    return [f"shared |Customer {features}", *(f"|Action name={action}" for action in actions)]


def choose_actions(audience: Audience, options: list[str]) -> list[int]:
    """Returns an action's index for each trigger. Like the product, the bandit learns after each day's offers."""
    bandit = Workspace(arg_list=BANDIT + options)
    dice = random.Random(audience["triggers"][0]["id"])  # the id contains the seed
    choices: list[int] = []
    for _, triggers in itertools.groupby(audience["triggers"], key=lambda trigger: trigger["day"]):
        feedback: list[list[str]] = []
        for trigger in triggers:
            lines = format_example(audience["customers"][trigger["customer"]], audience["actions"])
            probabilities: list[float] = bandit.predict(lines)
            action = dice.choices(range(len(probabilities)), probabilities)[0]
            choices.append(action)
            cost = -1 if trigger["draw"] < trigger["rates"][action] else 0
            lines[1 + action] = f"0:{cost}:{probabilities[action]} {lines[1 + action]}"
            feedback.append(lines)
        for lines in feedback:
            bandit.learn(lines)
    bandit.finish()
    return choices


def compute_gain(triggers: list[Trigger], choices: list[int]) -> float:
    """Returns 0 for a random choice of action and 1 for the best, like scoreOffers in offer_score.go."""
    chosen = sum(trigger["rates"][action] for trigger, action in zip(triggers, choices, strict=True))
    chance = sum(sum(trigger["rates"]) / len(trigger["rates"]) for trigger in triggers)
    best = sum(max(trigger["rates"]) for trigger in triggers)
    return (chosen - chance) / (best - chance)


def main() -> None:
    audience: Audience = json.load(sys.stdin)
    choices = choose_actions(audience, sys.argv[1:])
    scored = audience["scored"]
    gain = compute_gain(audience["triggers"][-scored:], choices[-scored:])
    print(f"Vowpal Wabbit gains {100 * gain:.1f} % on the last {scored} triggers.")


if __name__ == "__main__":
    main()
