package workload

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ClassMix holds a weight for each data class, which determines its share of the generated operations.
type ClassMix [numClasses]int

// DefaultMix is the default share of operations for each data class. It omits handles (unique names): claiming one
// needs a round trip between regions, so it says little about the local write path.
const DefaultMix = "counter=50,profile=20,tags=15,prefs=15"

// MixWithHandles is like DefaultMix, but includes handles (unique names). It uses only data classes that every Pangea
// release supports.
const MixWithHandles = "counter=45,profile=20,tags=15,prefs=15,handle=5"

// ParseMix parses weights of data classes, such as "counter=50,profile=20". A class that is not listed gets weight 0.
func ParseMix(text string) (ClassMix, error) {
	var mix ClassMix
	for part := range strings.SplitSeq(text, ",") {
		name, number, _ := strings.Cut(strings.TrimSpace(part), "=")
		class := slices.Index(ClassNames(Classes()), name)
		share, err := strconv.ParseUint(number, 10, 31)
		if class < 0 || err != nil {
			return ClassMix{}, fmt.Errorf("mix: %q is not a share: write CLASS=NUMBER with a class of %s",
				part, JoinClassNames(Classes()))
		}
		mix[class] = int(share)
	}
	if mix.totalWeight() == 0 {
		return ClassMix{}, fmt.Errorf("mix: %q has no operations: give at least one class a share above 0", text)
	}
	return mix, nil
}

// String formats the mix in the syntax that ParseMix reads.
func (m ClassMix) String() string {
	var parts []string
	for class, share := range m {
		if share > 0 {
			parts = append(parts, fmt.Sprintf("%v=%d", DataClass(class), share))
		}
	}
	return strings.Join(parts, ",")
}

// MarshalText writes the mix as String does.
func (m ClassMix) MarshalText() ([]byte, error) { return []byte(m.String()), nil }

// UnmarshalText reads what MarshalText wrote.
func (m *ClassMix) UnmarshalText(text []byte) error {
	mix, err := ParseMix(string(text))
	if err == nil {
		*m = mix
	}
	return err
}

func (m ClassMix) totalWeight() int {
	sum := 0
	for _, share := range m {
		sum += share
	}
	return sum
}

// pickClass maps a number n, from 0 to below the total weight, to a data class. A uniformly random n selects each class in
// proportion to its weight.
func (m ClassMix) pickClass(n int) DataClass {
	for class, share := range m {
		if n < share {
			return DataClass(class)
		}
		n -= share
	}
	return numClasses // unreachable: n is below the total
}
