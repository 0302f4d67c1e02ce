import { get, type Schemas } from "$lib/api";
import { Poll } from "$lib/poll.svelte";

type Series = Required<Pick<Schemas["ActivityBody"], "points" | "resources">>;
type PointOf<S extends keyof Series> = NonNullable<Series[S]>[number];

/** Keeps the last hour of one series of the node's activity, and asks only for what is new. */
export function watchHistory<S extends keyof Series>(series: S) {
  let known = { node: "", points: [] as PointOf<S>[] };
  return new Poll(async () => {
    const earlier = known;
    let answer = await get("/v1/activity", { after: earlier.points.at(-1)?.time });
    // Behind a load balancer another node may answer, whose figures must not continue those of the first.
    const isSameNode = answer.node === earlier.node;
    if (earlier.points.length && !isSameNode) answer = await get("/v1/activity");
    const points = [...(isSameNode ? earlier.points : []), ...((answer[series] ?? []) as PointOf<S>[])];
    known = { node: answer.node, points: points.slice(-3600 / answer.step_seconds) };
    return known;
  });
}

export function listTimes(points: { time: string }[]): number[] {
  return points.map((point) => Date.parse(point.time) / 1000);
}
