package client_test

import (
	"encoding/binary"
	"testing"
	"time"
	"uuid"

	"github.com/pangea-db/pangea/client"
)

func TestClient_IdempotencyKeysAreUniqueAndBeginWithTheTime(t *testing.T) {
	region, begun := serve(t, ok), time.Now().Truncate(time.Millisecond)
	c, err := client.New(client.Config{Addresses: []string{region.URL}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	s, _ := c.Session("")
	const writes = 50
	for range writes {
		if _, err := s.Add(t.Context(), "a", 1); err != nil {
			t.Fatal(err)
		}
	}
	distinct := map[string]bool{}
	for _, key := range region.asked() {
		id, err := uuid.Parse(key)
		if version, variant := id[6]>>4, id[8]>>6; err != nil || version != 7 || variant != 0b10 {
			t.Fatalf("the key %q is not a UUIDv7: %v", key, err)
		}
		if at := time.UnixMilli(int64(binary.BigEndian.Uint64(id[:]) >> 16)); at.Before(begun) || at.After(time.Now()) {
			t.Errorf("the key %s has the time %v, want one since %v", key, at, begun)
		}
		distinct[key] = true
	}
	if len(distinct) != writes {
		t.Errorf("%d writes had %d distinct keys", writes, len(distinct))
	}
}
