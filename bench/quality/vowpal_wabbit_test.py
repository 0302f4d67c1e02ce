"""Tests of vowpal_wabbit.py. The part quality of .ci/full runs them."""

import unittest

from vowpal_wabbit import Audience, Trigger, choose_actions, compute_gain

TRIGGERS_PER_DAY = 200


def build_audience(days: int) -> Audience:
    """Returns two customers. Each always responds to one action, and never to the other."""
    rates = [[1.0, 0.0], [0.0, 1.0]]
    triggers = [
        Trigger(id=f"scan-{n}", day=n // TRIGGERS_PER_DAY, customer=n % 2, rates=rates[n % 2], draw=0.5)
        for n in range(days * TRIGGERS_PER_DAY)
    ]
    customers = [{"life_stage": "student"}, {"life_stage": "parent"}]
    return Audience(actions=["coupon", "shipping"], customers=customers, triggers=triggers, scored=TRIGGERS_PER_DAY)


class VowpalWabbitTest(unittest.TestCase):
    def test_gain_equals_that_of_the_go_benchmark(self) -> None:
        triggers = [Trigger(id="", day=0, customer=0, rates=rates, draw=0) for rates in ([0.3, 0.1], [0.1, 0.5])]
        for choices, want in ([0, 1], 1), ([1, 0], -1), ([1, 1], 1 / 3):
            self.assertAlmostEqual(compute_gain(triggers, choices), want)

    def test_bandit_learns_for_whom_an_action_works_after_each_day(self) -> None:
        audience = build_audience(days=2)
        triggers, choices = audience["triggers"], choose_actions(audience, [])
        self.assertLess(abs(compute_gain(triggers[:TRIGGERS_PER_DAY], choices[:TRIGGERS_PER_DAY])), 0.25)
        self.assertGreater(compute_gain(triggers[TRIGGERS_PER_DAY:], choices[TRIGGERS_PER_DAY:]), 0.8)
