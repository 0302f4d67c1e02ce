import { ApiError, post, type Answer, type Body, type Schemas } from "./api";
import { errorWording, explainCode } from "./errors";
import { t } from "./translate";
import { nameCode } from "./words";

/** The last write about each subject, for as long as nobody knows whether it was applied. */
const unanswered = new Map<string, { text: string; key: string; sent: number }>();

/** After this, the same content is a new wish and no retry: others may have undone the first meanwhile. */
export const retryWithinMs = 10 * 60_000;

/** These say that a request was not looked at, so they say nothing of an earlier attempt. */
const notLookedAt = [401, 408, 429];

/** After any other error, a write may have been applied. */
export const isRefusal = (error: unknown) =>
  error instanceof ApiError && error.status >= 400 && error.status < 500 && !notLookedAt.includes(error.status);

/** Returns the key of a write with this content whose outcome is unknown, if there is one. */
export function findRetryKey(content: unknown, subject = ""): string | undefined {
  const last = unanswered.get(subject);
  return last?.text === JSON.stringify(content) && Date.now() - last.sent < retryWithinMs ? last.key : undefined;
}

/**
 * Gives a write an idempotency key. If its outcome stays unknown, as after a timeout, and the next write has the
 * same content, that gets the same key. So a person can safely try again, and can also change their mind and back.
 * A write with a subject, such as an order, is only compared with the last write about that subject.
 */
export async function writeOnce<T>(content: unknown, send: (key: string) => Promise<T>, subject = ""): Promise<T> {
  // randomUUID needs HTTPS.
  const key = findRetryKey(content, subject) ?? crypto.getRandomValues(new Uint32Array(4)).join("-");
  const attempt = { text: JSON.stringify(content), key, sent: Date.now() };
  unanswered.set(subject, attempt);
  const forget = () => {
    if (unanswered.get(subject) === attempt) unanswered.delete(subject);
  };
  try {
    const answer = await send(key);
    forget();
    return answer;
  } catch (error) {
    if (isRefusal(error)) forget();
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
  if (errorWording.isPlain()) return explainCode(code ?? outcome);
  return t("The change was not applied: {reason}", { reason: detail ?? nameCode(code ?? outcome) });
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
