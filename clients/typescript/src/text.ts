import { isProblem, ProblemError, UnknownOutcomeError } from "./errors.js";
import type { WriteOptions } from "./options.js";
import type { Edit, Text } from "./records.js";
import type { Session } from "./session.js";

export const MAX_EDIT_BYTES = 256 * 1024;
const MAX_TEXT_LENGTH = 1_000_000;
/** A code point takes at most 6 bytes of JSON, so a part of this length fits in a request. */
export const PART_LENGTH = 40_000;

/** Sends a long edit in parts. The last part goes first, because each is inserted before the previous one. */
export async function spliceInParts(session: Session, key: string, edit: Edit, options: WriteOptions): Promise<Text> {
  const characters = [...(edit.insert ?? "")];
  let current = await session.text(key, options);
  if ([...current.text].length + characters.length - (edit.delete ?? 0) > MAX_TEXT_LENGTH) {
    const title = `A text has at most ${MAX_TEXT_LENGTH} characters.`;
    throw new ProblemError({ status: 413, type: "/problems/too-large", title });
  }
  const seen = edit.seen || current.version;
  let unacknowledged: ProblemError | undefined;
  for (let i = 0; characters.length > 0; i++) {
    const part = {
      at: edit.at,
      seen,
      delete: i === 0 ? edit.delete : 0,
      insert: characters.splice(-PART_LENGTH).join(""),
    };
    const idempotencyKey = options.idempotencyKey && `${options.idempotencyKey}/${i}`;
    try {
      current = await session.splice(key, part, { ...options, idempotencyKey, ifAbsent: i === 0 && options.ifAbsent });
    } catch (error) {
      if (!isProblem(error, "not-acknowledged")) throw i === 0 ? error : new UnknownOutcomeError(error);
      unacknowledged = error;
    }
  }
  if (unacknowledged) throw unacknowledged;
  return current;
}
