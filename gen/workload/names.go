package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Classes returns all data classes, in the order in which reports list them.
func Classes() (all []DataClass) {
	for c := range numClasses {
		all = append(all, c)
	}
	return all
}

// MergeableClasses returns the classes that any region can write without coordination, in the order in which experiments list
// them.
func MergeableClasses() []DataClass {
	classes := slices.DeleteFunc(Classes(), func(c DataClass) bool { return c.funcs().buildWrite == nil })
	slices.SortFunc(classes, func(a, b DataClass) int { return cmp.Compare(a.funcs().class, b.funcs().class) })
	return classes
}

// DefaultClasses returns the classes of DefaultMix, in the order in which experiments list them.
func DefaultClasses() []DataClass { return []DataClass{Profile, Counter, Tags, Prefs} }

// ClassNames returns the name of each class.
func ClassNames(classes []DataClass) (names []string) {
	for _, c := range classes {
		names = append(names, c.String())
	}
	return names
}

// JoinClassNames returns the names of the classes separated by commas, for help texts and errors.
func JoinClassNames(classes []DataClass) string { return strings.Join(ClassNames(classes), ", ") }

func (c DataClass) String() string { return c.funcs().class.String() }

// MarshalText writes the class as String does.
func (c DataClass) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText reads what MarshalText wrote.
func (c *DataClass) UnmarshalText(text []byte) error {
	for class := range numClasses {
		if class.String() == string(text) {
			*c = class
			return nil
		}
	}
	return fmt.Errorf("unknown class %q: the classes are %s", text, JoinClassNames(Classes()))
}

func (k OpKind) String() string { return kindNames()[k] }

// MarshalText writes the kind as String does.
func (k OpKind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

// UnmarshalText reads what MarshalText wrote.
func (k *OpKind) UnmarshalText(text []byte) error {
	i := slices.Index(kindNames(), string(text))
	if i < 0 {
		return fmt.Errorf("there is no operation %q", text)
	}
	*k = OpKind(i)
	return nil
}
