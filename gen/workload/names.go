package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Classes returns all data classes, in the order in which reports list them.
func Classes() (all []Class) {
	for c := range numClasses {
		all = append(all, c)
	}
	return all
}

// Mergeable returns the classes that any region can write without coordination, in the order in which experiments list
// them.
func Mergeable() []Class {
	some := slices.DeleteFunc(Classes(), func(c Class) bool { return c.rules().mark == nil })
	slices.SortFunc(some, func(a, b Class) int { return cmp.Compare(a.rules().class, b.rules().class) })
	return some
}

// DefaultClasses returns the classes of DefaultMix, in the order in which experiments list them.
func DefaultClasses() []Class { return []Class{Profile, Counter, Tags, Prefs} }

// Names returns the name of each class.
func Names(some []Class) (names []string) {
	for _, c := range some {
		names = append(names, c.String())
	}
	return names
}

// JoinNames returns the names of the classes separated by commas, for help texts and errors.
func JoinNames(some []Class) string { return strings.Join(Names(some), ", ") }

func (c Class) String() string { return c.rules().class.String() }

// MarshalText writes the class as String does.
func (c Class) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText reads what MarshalText wrote.
func (c *Class) UnmarshalText(text []byte) error {
	for class := range numClasses {
		if class.String() == string(text) {
			*c = class
			return nil
		}
	}
	return fmt.Errorf("unknown class %q: the classes are %s", text, JoinNames(Classes()))
}

func (k Kind) String() string { return kindNames()[k] }

// MarshalText writes the kind as String does.
func (k Kind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

// UnmarshalText reads what MarshalText wrote.
func (k *Kind) UnmarshalText(text []byte) error {
	i := slices.Index(kindNames(), string(text))
	if i < 0 {
		return fmt.Errorf("there is no operation %q", text)
	}
	*k = Kind(i)
	return nil
}
