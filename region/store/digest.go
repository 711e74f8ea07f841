package store

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/bits"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// rowHashSum is the digest of a set of rows: the sum of their hashes modulo 2^128, so that their order does not matter.
// With XOR two equal rows would cancel out.
type rowHashSum struct{ hi, lo uint64 }

func hashRow(key, row string) rowHashSum {
	text := binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(key)+len(row)), uint32(len(key)))
	h := sha256.Sum256(append(append(text, key...), row...))
	return rowHashSum{hi: binary.BigEndian.Uint64(h[8:]), lo: binary.BigEndian.Uint64(h[:])}
}

func (s rowHashSum) plus(t rowHashSum) rowHashSum {
	lo, carry := bits.Add64(s.lo, t.lo, 0)
	hi, _ := bits.Add64(s.hi, t.hi, carry)
	return rowHashSum{hi, lo}
}

func (s rowHashSum) String() string { return fmt.Sprintf("%016x%016x", s.hi, s.lo) }

// Digest hashes the replicated data, so that regions can be compared (I7). It reads the data and its version vector
// from one database snapshot.
//
// If class is 0, the result has one hash per data class. Otherwise it covers that class, with one hash per bucket of
// keys. If bucket >= 0, it also has one hash per key of that bucket.
func (s *Store) Digest(ctx context.Context, class region.Class, bucket int) (region.Digest, error) {
	d := region.Digest{Region: s.cfg.Region, Classes: map[string]region.ClassDigest{}}
	yield := s.requests.newYield(ctx)
	err := s.withAuditTx(ctx, func(tx pgx.Tx) (err error) {
		vector, err := readVector(ctx, tx, "select origin, applied from vector")
		if err != nil {
			return err
		}
		d.Vector = vector.String()
		pins, err := s.readPinnedPrefixes(ctx, tx)
		if err != nil {
			return err
		}
		for _, c := range s.classes.all() {
			of := c.layout().class
			if class != 0 && of != class {
				continue
			}
			sum, err := s.digestClass(ctx, tx, c, pins, class == of, bucket, yield)
			if err != nil {
				return err
			}
			if of.MinFormat() == format.Initial || sum.Rows > 0 || class == of { // Omit newer data classes while they are empty, so that the digest matches that of older builds.
				d.Classes[of.String()] = sum
			}
		}
		return nil
	})
	return d, wrapUnavailable("compute the digest", err)
}

func (s *Store) digestClass(ctx context.Context, tx pgx.Tx, c dataClassStore, pins region.Pins, perBucket bool, bucket int, yield func()) (region.ClassDigest, error) {
	var (
		out     region.ClassDigest
		total   rowHashSum
		buckets [region.DigestBuckets]rowHashSum
		keys    = map[string]rowHashSum{}
	)
	visit := func(key, row string) {
		if yield(); pins.IsPinned(c.layout().class, key) {
			return
		}
		h := hashRow(key, row)
		out.Rows, total = out.Rows+1, total.plus(h)
		if b := region.DigestBucket(key); perBucket {
			buckets[b] = buckets[b].plus(h)
			if b == bucket {
				keys[key] = keys[key].plus(h)
			}
		}
	}
	err := c.forEachDigestRow(ctx, tx, visit)
	if lifecycles := s.classes.lifecycles[c.layout().class]; lifecycles != nil && err == nil {
		err = lifecycles.forEachDigestRow(ctx, tx, visit)
	}
	out.Digest = total.String()
	if perBucket {
		for _, b := range buckets {
			out.BucketHashes = append(out.BucketHashes, b.String())
		}
		if bucket >= 0 {
			out.KeyHashes = make(map[string]string, len(keys))
			for key, s := range keys {
				out.KeyHashes[key] = s.String()
			}
		}
	}
	return out, err
}
