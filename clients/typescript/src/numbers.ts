// Keeps the digits of JSON numbers that a double cannot hold, when a value is read and written back.

// Strings are matched only to skip them.
const TOKEN = /"(?:[^"\\]|\\.)*"|(-?\d[-+\d.eE]*)/g;

// A double holds every number of this many digits, so an application may mean it exactly.
const EXACT_DIGITS = 15;

/** Returns the significant digits of a number. Two numbers that parse to the same double are equal if these are. */
function digitsOf(literal: string): string {
  return /[1-9](\d*[1-9])?/.exec(literal.replace(/\.|[eE].*/g, ""))?.[0] ?? "";
}

/** Returns the numbers of a JSON text, and its value with the index of each number in that number's place. */
function indexNumbers(json: string): [string[], unknown] {
  const literals: string[] = [];
  const indexed = json.replace(TOKEN, (token, number?: string) => (number ? String(literals.push(number) - 1) : token));
  return [literals, JSON.parse(indexed)];
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns the JSON of an indexed value with rounded numbers, and the indexes of those numbers. */
function rounded(value: unknown, literals: string[]): [string, number[]] {
  const indexes: number[] = [];
  const json = JSON.stringify(value, (_, part: unknown) => {
    if (typeof part !== "number") return part;
    indexes.push(part);
    return Number(literals[part]);
  });
  return [json, indexes];
}

/**
 * Returns the JSON text `written`, in which each number that was rounded from the value in `response` has its digits
 * again. It throws a RangeError if it is ambiguous which number a double stands for.
 */
export function restoreDigits(response: string, written: string): string {
  const [read, before] = indexNumbers(response);
  const [numbers, after] = indexNumbers(written);
  const unchanged = new Map<number, number>(); // from an index in numbers to one in read
  const compare = (old: unknown, now: unknown): void => {
    if (isObject(old) && isObject(now)) {
      for (const name of Object.keys(now)) if (Object.hasOwn(old, name)) compare(old[name], now[name]);
      return;
    }
    const [[oldJSON, from], [newJSON, to]] = [rounded(old, read), rounded(now, numbers)];
    if (oldJSON === newJSON) to.forEach((index, i) => unchanged.set(index, from[i] ?? -1));
  };
  compare(before, { value: after });
  const restoreMoved = movedNumbers(read, new Set(unchanged.values()));
  let index = 0;
  return written.replace(TOKEN, (token, number?: string) =>
    number ? (read[unchanged.get(index++) ?? -1] ?? restoreMoved(number)) : token,
  );
}

/** Returns a function that restores a number in a changed field, by finding the same double among those read. */
function movedNumbers(read: string[], unchanged: Set<number>): (double: string) => string {
  const byDouble = new Map<string, { moved: string[]; digits: Set<string> }>();
  read.forEach((literal, index) => {
    const double = String(Number(literal));
    if (unchanged.has(index) && digitsOf(double).length <= EXACT_DIGITS && Math.abs(Number(double)) < 2 ** 53) return;
    const found = byDouble.get(double) ?? { moved: [], digits: new Set() };
    if (!unchanged.has(index)) found.moved.push(literal);
    found.digits.add(digitsOf(literal));
    byDouble.set(double, found);
  });
  return (double) => {
    const found = byDouble.get(double);
    if (!found || (found.digits.size === 1 && found.digits.has(digitsOf(double)))) return double;
    const literal = found.moved.pop();
    if (literal && found.digits.size === 1) return literal;
    throw new RangeError(
      `The update has written nothing: ${double} was rounded, and may stand for several numbers. Store such numbers as strings.`,
    );
  };
}
