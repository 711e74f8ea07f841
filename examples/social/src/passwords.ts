import { randomBytes, scrypt, timingSafeEqual } from "node:crypto";

export type PasswordHash = { salt: string; hash: string };

export function hashPassword(password: string, salt = randomBytes(16).toString("hex")) {
  return new Promise<PasswordHash>((resolve, reject) => {
    scrypt(password.normalize(), salt, 32, { N: 2 ** 14, r: 8, p: 5 }, (error, key) =>
      error ? reject(error) : resolve({ salt, hash: key.toString("hex") }),
    );
  });
}

export async function matchesHash(password: string, stored: PasswordHash) {
  const { hash } = await hashPassword(password, stored.salt);
  return timingSafeEqual(Buffer.from(hash), Buffer.from(stored.hash));
}
