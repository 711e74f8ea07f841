package audit

import "testing"

func TestReport_Err(t *testing.T) {
	for _, test := range []struct {
		of   Property
		want bool
	}{
		{Property{Checked: 9}, false},
		{Property{Checked: 9, Violated: 1}, true},
		{Property{Checked: 9, Inconclusive: []string{"a handle"}}, true},
	} {
		if err := (&Report{Properties: []Property{test.of, {Checked: 1}}}).Err(); (err != nil) != test.want {
			t.Errorf("%+v: got %v, want an error: %t", test.of, err, test.want)
		}
	}
}
