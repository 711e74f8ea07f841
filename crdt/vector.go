package crdt

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Vector is a version vector. It maps each log to the last applied entry of that log. A missing origin means 0.
type Vector map[Origin]uint64

// ErrVector is wrapped by all errors of ParseVector.
var ErrVector = errors.New("malformed version vector")

// Covers reports whether every position of w has been reached in v.
func (v Vector) Covers(w Vector) bool {
	for o, seq := range w {
		if v[o] < seq {
			return false
		}
	}
	return true
}

// Missing returns the number of entries that w covers and v does not.
func (v Vector) Missing(w Vector) (n uint64) {
	for o, seq := range w {
		n += seq - min(seq, v[o])
	}
	return n
}

// Clone returns an independent copy, never nil.
func (v Vector) Clone() Vector {
	w := make(Vector, len(v)+1)
	maps.Copy(w, v)
	return w
}

// Join raises v to the elementwise maximum of v and w.
func (v Vector) Join(w Vector) {
	for o, seq := range w {
		v[o] = max(v[o], seq)
	}
}

// Origins lists the logs of v in order.
func (v Vector) Origins() []Origin {
	return slices.SortedFunc(maps.Keys(v), Origin.Compare)
}

// String formats v for the X-Version-Vector header: "ap=9,eu=2.17,us=12". Here 2.17 is entry 17 of epoch 2, and a bare
// number is an entry of epoch 1.
func (v Vector) String() string {
	b := make([]byte, 0, 16*len(v))
	for i, o := range v.Origins() {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(append(b, o.Region...), '=')
		if o.Epoch != 1 {
			b = append(strconv.AppendUint(b, uint64(o.Epoch), 10), '.')
		}
		b = strconv.AppendUint(b, v[o], 10)
	}
	return string(b)
}

// Canonical is like String but omits origins at 0. Two vectors are equal if and only if their canonical forms are
// equal.
func (v Vector) Canonical() string {
	reached := v.Clone()
	maps.DeleteFunc(reached, func(_ Origin, seq uint64) bool { return seq == 0 })
	return reached.String()
}

// ParseVector parses the output of Vector.String. The empty string is the zero vector. Errors wrap ErrVector.
func ParseVector(s string) (Vector, error) {
	v := Vector{}
	if strings.TrimSpace(s) == "" {
		return v, nil
	}
	for item := range strings.SplitSeq(s, ",") {
		region, position, ok := strings.Cut(strings.TrimSpace(item), "=")
		if !ok || region == "" || strings.Contains(region, ".") {
			return nil, fmt.Errorf("%w: %q is not region=number", ErrVector, item)
		}
		o := Origin{Region: region, Epoch: 1}
		if epoch, rest, later := strings.Cut(position, "."); later {
			var err error
			if o, err = ParseOrigin(region + "." + epoch); err != nil {
				return nil, fmt.Errorf("%w: %w", ErrVector, err)
			}
			position = rest
		}
		seq, err := strconv.ParseUint(position, 10, 63)
		if err != nil {
			return nil, fmt.Errorf("%w: %q is not region=number", ErrVector, item)
		}
		if _, twice := v[o]; twice {
			return nil, fmt.Errorf("%w: %s appears twice", ErrVector, o)
		}
		v[o] = seq
	}
	return v, nil
}
