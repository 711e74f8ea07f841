// Keeps the digits of JSON numbers that a double cannot hold, when a value is read and written back.

// Strings are matched only to skip them.
const TOKEN = /"(?:[^"\\]|\\.)*"|(-?\d[-+\d.eE]*)/g;

/** Returns the significant digits of a number. Two numbers that parse to the same double are equal if these are. */
function digitsOf(literal: string): string {
  return /[1-9](\d*[1-9])?/.exec(literal.replace(/\.|[eE].*/g, ""))?.[0] ?? "";
}

/**
 * Returns the JSON text `written`, in which each number that was rounded from the text `read` has its digits again.
 * It throws a RangeError if it is ambiguous which number a double stands for.
 */
export function restoreDigits(read: string, written: string): string {
  const byDouble = new Map<string, { literals: string[]; digits: Set<string> }>();
  for (const [, literal] of read.matchAll(TOKEN)) {
    if (!literal) continue;
    const double = String(Number(literal));
    const found = byDouble.get(double) ?? { literals: [], digits: new Set() };
    found.literals.push(literal);
    found.digits.add(digitsOf(literal));
    byDouble.set(double, found);
  }
  return written.replace(TOKEN, (token) => {
    const found = byDouble.get(token);
    if (!found || (found.digits.size === 1 && found.digits.has(digitsOf(token)))) return token;
    const literal = found.literals.pop();
    if (literal && found.digits.size === 1) return literal;
    throw new RangeError(
      `The update has written nothing: ${token} was rounded, and may stand for several numbers. Store such numbers as strings.`,
    );
  });
}
