package region

import "hash/fnv"

// Digest is the response of GET /digest: a hash of a region's replicated state, used to compare regions. All of it is
// computed from one database snapshot (I7).
type Digest struct {
	Region  string                 `json:"region"`
	Vector  string                 `json:"version_vector"`
	Classes map[string]ClassDigest `json:"classes"`
}

// ClassDigest is the hash of the rows of one class. A difference between regions is narrowed down from the class to a
// bucket, and then to a key.
type ClassDigest struct {
	Rows         int64             `json:"rows"`
	Digest       string            `json:"digest"`            // the hash of all rows, in hexadecimal
	BucketHashes []string          `json:"buckets,omitempty"` // the hash of each bucket; set only if the request names the class
	KeyHashes    map[string]string `json:"keys,omitzero"`     // the hash of each key; set only if the request names a bucket
}

// DigestBuckets is the number of buckets into which the keys of a class are hashed.
const DigestBuckets = 256

// DigestBucket returns the index of the bucket that contains key.
func DigestBucket(key string) int {
	h := fnv.New32a()
	h.Write([]byte(key))
	return int(h.Sum32() % DigestBuckets)
}
