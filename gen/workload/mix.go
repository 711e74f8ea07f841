package workload

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Mix holds a weight for each data class, which determines its share of the generated operations.
type Mix [numClasses]int

// DefaultMix is the default share of operations for each data class. It omits handles (unique names): claiming one
// needs a round trip between regions, so it says little about the local write path.
const DefaultMix = "counter=50,profile=20,tags=15,prefs=15"

// MixWithHandles is like DefaultMix, but includes handles (unique names). It uses only data classes that every Pangea
// release supports.
const MixWithHandles = "counter=45,profile=20,tags=15,prefs=15,handle=5"

// ParseMix parses weights of data classes, such as "counter=50,profile=20". A class that is not listed gets weight 0.
func ParseMix(text string) (Mix, error) {
	var mix Mix
	for part := range strings.SplitSeq(text, ",") {
		name, number, _ := strings.Cut(strings.TrimSpace(part), "=")
		class := slices.Index(Names(Classes()), name)
		share, err := strconv.ParseUint(number, 10, 31)
		if class < 0 || err != nil {
			return Mix{}, fmt.Errorf("mix: %q is not a share: write CLASS=NUMBER with a class of %s",
				part, JoinNames(Classes()))
		}
		mix[class] = int(share)
	}
	if mix.total() == 0 {
		return Mix{}, fmt.Errorf("mix: %q has no operations: give at least one class a share above 0", text)
	}
	return mix, nil
}

// String formats the mix in the syntax that ParseMix reads.
func (m Mix) String() string {
	var parts []string
	for class, share := range m {
		if share > 0 {
			parts = append(parts, fmt.Sprintf("%v=%d", Class(class), share))
		}
	}
	return strings.Join(parts, ",")
}

// MarshalText writes the mix as String does.
func (m Mix) MarshalText() ([]byte, error) { return []byte(m.String()), nil }

// UnmarshalText reads what MarshalText wrote.
func (m *Mix) UnmarshalText(text []byte) error {
	mix, err := ParseMix(string(text))
	if err == nil {
		*m = mix
	}
	return err
}

func (m Mix) total() int {
	sum := 0
	for _, share := range m {
		sum += share
	}
	return sum
}

// pick maps a number n, from 0 to below the total weight, to a data class. A uniformly random n selects each class in
// proportion to its weight.
func (m Mix) pick(n int) Class {
	for class, share := range m {
		if n < share {
			return Class(class)
		}
		n -= share
	}
	return numClasses // unreachable: n is below the total
}
