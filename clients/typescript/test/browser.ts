/** Keeps the cookies of one user, for any number of servers. */
export class Browser {
  constructor(readonly cookies = new Map<string, string>()) {}

  copy(): Browser {
    return new Browser(new Map(this.cookies));
  }

  async get(url: string, extra: Record<string, string> = {}) {
    const cookie = [...this.cookies].map((pair) => pair.join("=")).join("; ");
    const response = await fetch(url, { headers: { cookie, ...extra } });
    const { status, headers } = response;
    for (const line of headers.getSetCookie()) this.cookies.set(...(line.split(/[=;]/, 2) as [string, string]));
    return { status, headers, text: await response.text() };
  }

  async text(url: string): Promise<string> {
    return (await this.get(url)).text;
  }
}
