/** Regions shorten vectors that have more logs than this. */
const MAX_LOGS = 100;

interface Position {
  region: string;
  epoch: number;
  entry: bigint;
}

/** Parses a vector such as `eu=2.17,us=3`. An invalid vector is empty. */
function parse(text: string): Position[] {
  const positions = [];
  for (const part of text.split(",")) {
    const [, region, epoch = "1", entry] = /^([\w-]+)=(?:([1-9]\d{0,8})\.)?(\d{1,20})$/.exec(part.trim()) ?? [];
    if (!region || !entry || BigInt(entry) >= 2n ** 63n) return [];
    positions.push({ region, epoch: Number(epoch), entry: BigInt(entry) });
  }
  return positions;
}

/** A version vector, which holds the greatest known entry of each region and epoch. */
export class Vector {
  readonly #logs = new Map<string, Position>();

  merge(text = ""): void {
    for (const position of parse(text)) {
      const log = `${position.region}.${position.epoch}`;
      if (position.entry > (this.#logs.get(log)?.entry ?? -1n)) this.#logs.set(log, position);
    }
  }

  /** Replaces a long vector with that of a read, unless it has changed since the read was sent. */
  shorten(sent: string, received?: string): void {
    if (!received || this.#logs.size <= MAX_LOGS || sent !== this.toString()) return;
    this.clear();
    this.merge(received);
  }

  clear(): void {
    this.#logs.clear();
  }

  toString(): string {
    return [...this.#logs.values()]
      .sort((a, b) => (a.region === b.region ? a.epoch - b.epoch : a.region < b.region ? -1 : 1))
      .map(({ region, epoch, entry }) => (epoch === 1 ? `${region}=${entry}` : `${region}=${epoch}.${entry}`))
      .join(",");
  }
}
