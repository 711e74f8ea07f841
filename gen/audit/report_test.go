package audit

import "testing"

func TestReport_Err(t *testing.T) {
	for _, test := range []struct {
		of   Property
		want bool
	}{
		{Property{NumChecked: 9}, false},
		{Property{NumChecked: 9, NumViolations: 1}, true},
		{Property{NumChecked: 9, InconclusiveChecks: []string{"a handle"}}, true},
	} {
		if err := (&Report{Properties: []Property{test.of, {NumChecked: 1}}}).Err(); (err != nil) != test.want {
			t.Errorf("%+v: got %v, want an error: %t", test.of, err, test.want)
		}
	}
}
