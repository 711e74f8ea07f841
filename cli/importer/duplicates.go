package importer

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"os"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
)

const (
	keyBuckets        = 1 << 21
	maxUnwrittenBytes = 64 << 10
	hashBytes         = 16
	entryBytes        = hashBytes + 8 + 8 // the hash of a key, its line, and the offset of the bucket's previous entry
)

// keyIndex finds duplicate keys in constant memory. It is a chained hash table whose entries are in a temporary file.
type keyIndex struct {
	file      *os.File
	buckets   []int64 // the offset of each bucket's newest entry; 0 if it has none
	written   int64   // the offset at which unwritten belongs in the file
	unwritten []byte  // the newest entries
	err       error   // the first error in using the file
}

func newKeyIndex() (*keyIndex, error) {
	file, err := os.CreateTemp("", "pangea-import-")
	if err != nil {
		return nil, fmt.Errorf("%w: set TMPDIR to a writable directory", err)
	}
	// The open file needs no name, and so even a killed import leaves nothing behind.
	return &keyIndex{file: file, buckets: make([]int64, keyBuckets), written: entryBytes}, os.Remove(file.Name())
}

// checkUnique refuses a record whose key an earlier row had. The rows of a set need only agree on the time of expiry.
func (k *keyIndex) checkUnique(r *record) error {
	key := r.Key
	if r.Class == client.ClassHandle {
		key = region.NormalizeHandleName(key)
	}
	if key += "\n" + string(r.Class); r.Class != client.ClassTags {
		if first, found := k.add(key, r.line); found {
			return duplicateError{fmt.Errorf("lines %d and %d both have the key %q; the first is used", first, r.line, r.Key)}
		}
	} else if r.expires != nil {
		first, _ := k.add(key, r.line)
		if firstWithExpiry, _ := k.add(key+r.expires.String(), r.line); firstWithExpiry != first {
			return duplicateError{fmt.Errorf("lines %d and %d give the set %q different expiries", first, r.line, r.Key)}
		}
	}
	return nil
}

type duplicateError struct{ error }

// add returns the first line that had key, and whether the key was added before.
func (k *keyIndex) add(key string, line int) (first int, found bool) {
	hash, entry, order := sha256.Sum256([]byte(key)), make([]byte, entryBytes), binary.LittleEndian
	bucket := &k.buckets[order.Uint32(hash[hashBytes:])%keyBuckets]
	for at := *bucket; at != 0 && k.err == nil; at = int64(order.Uint64(entry[hashBytes+8:])) {
		if k.readEntry(entry, at); bytes.HasPrefix(entry, hash[:hashBytes]) {
			return int(order.Uint64(entry[hashBytes:])), true
		}
	}
	previous := *bucket
	*bucket = k.written + int64(len(k.unwritten))
	k.unwritten = order.AppendUint64(order.AppendUint64(append(k.unwritten, hash[:hashBytes]...), uint64(line)), uint64(previous))
	if len(k.unwritten) >= maxUnwrittenBytes {
		_, err := k.file.WriteAt(k.unwritten, k.written)
		k.written, k.unwritten, k.err = k.written+int64(len(k.unwritten)), k.unwritten[:0], cmp.Or(k.err, err)
	}
	return line, false
}

func (k *keyIndex) readEntry(entry []byte, at int64) {
	if at >= k.written {
		copy(entry, k.unwritten[at-k.written:])
	} else {
		_, k.err = k.file.ReadAt(entry, at)
	}
}
