import { ApiError, post, type Answer, type Body, type Schemas } from "./api";
import { t } from "./translate";
import { nameCode } from "./words";

/** The keys of the writes that may or may not have been applied, by their content. */
const unanswered = new Map<string, string>();

/**
 * Gives a write an idempotency key. If its outcome stays unknown, as after a timeout, the same content gets
 * the same key again. So a person can safely try again.
 */
export async function writeOnce<T>(content: unknown, send: (key: string) => Promise<T>): Promise<T> {
  const text = JSON.stringify(content);
  const key = unanswered.get(text) ?? crypto.getRandomValues(new Uint32Array(4)).join("-"); // randomUUID needs HTTPS
  unanswered.set(text, key);
  try {
    const answer = await send(key);
    unanswered.delete(text);
    return answer;
  } catch (error) {
    const isRefused = error instanceof ApiError && error.status >= 400 && error.status < 500;
    if (isRefused) unanswered.delete(text);
    throw error;
  }
}

type EventOf<T extends keyof Schemas> = "source" extends keyof Schemas[T]
  ? Schemas[T] extends { type?: T }
    ? { type: T } & Omit<Schemas[T], "id" | "source">
    : never
  : never;
/** Any event, without the fields that make it idempotent. */
export type Event = { [T in keyof Schemas]: EventOf<T> }[keyof Schemas];
export type Outcome = Answer<"/v1/events", "post">;

export const isApplied = ({ outcome }: Outcome) => outcome === "applied" || outcome === "duplicate";

export function explainOutcome({ outcome, code, detail }: Outcome): string {
  return t("That was not applied: {reason}", { reason: detail ?? nameCode(code ?? outcome) });
}

/** Sends events in one request, and returns the outcome of each. */
export async function sendEvents(events: Event[]): Promise<Outcome[]> {
  const answer = await writeOnce(events, (key) => {
    const body = events.map((event, index) => ({ ...event, source: "console", id: `${key}-${index}` }));
    return post("/v1/events", { body: body as Body<"/v1/events"> });
  });
  return answer.events ?? [answer];
}

/** Sends one event, and throws the reason if it is not applied. */
export async function sendEvent(event: Event): Promise<void> {
  const refusal = (await sendEvents([event])).find((outcome) => !isApplied(outcome));
  if (refusal) throw new Error(explainOutcome(refusal));
}
