package repository_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/gonum/mat"
	"gonum.org/v1/gonum/stat"
)

// The manual attributes the rise of the soak's lag to the machine. This test derives the figures for that from the record.
func TestSoak_TheCauseOfTheSlopeFollowsFromTheRecord(t *testing.T) {
	m := readSoakMinutes(t)
	_, explained := leastSquares(t, m.lag, m.reference, m.stolen)
	alone, _ := leastSquares(t, m.lag, m.minute)
	adjusted, _ := leastSquares(t, m.lag, m.minute, m.reference, m.stolen)
	want := fmt.Sprintf("explain %.0f %% of the variance of the worst link's p50 in these %d minutes, and reduce its slope from %.0f to %.0f ms a minute",
		100*explained, len(m.minute), alone[0], adjusted[0])
	if !strings.Contains(readFile(t, "docs/performance.md"), want) {
		t.Errorf("docs/performance.md should say that the machine's speed and stolen time %s; check its conclusion too", want)
	}
}

// soakMinutes holds columns of the soak's record, with one value for each minute.
type soakMinutes struct{ minute, lag, reference, stolen []float64 }

// readSoakMinutes returns the minutes to which the soak fits its slopes: the eight before the bulk work, and the eight after it.
func readSoakMinutes(t *testing.T) (m soakMinutes) {
	t.Helper()
	for _, table := range readRecord(t, "soak").Tables {
		if table.Header[0] != "until s" {
			continue
		}
		for _, row := range table.Rows {
			value := func(column string, part int) float64 {
				return parseNumber(t, strings.Split(row[slices.Index(table.Header, column)], " / ")[part])
			}
			if minute := value("until s", 0) / 60; minute > 10 && minute <= 18 || minute > 22 {
				m.minute = append(m.minute, minute)
				m.lag = append(m.lag, value("visible p50 / p99 ms", 0))
				m.reference = append(m.reference, value("reference µs", 0))
				m.stolen = append(m.stolen, value("idle / I/O wait / stolen", 2))
			}
		}
	}
	if len(m.minute) == 0 {
		t.Fatal("the soak's record has no table of minutes")
	}
	return m
}

// leastSquares fits y to a constant and the predictors. It returns their coefficients, and the share of the variance of y that they explain.
func leastSquares(t *testing.T, y []float64, predictors ...[]float64) (coefficients []float64, explained float64) {
	t.Helper()
	x := mat.NewDense(len(y), len(predictors)+1, nil)
	for i, predictor := range predictors {
		x.SetCol(i, predictor)
	}
	x.SetCol(len(predictors), slices.Repeat([]float64{1}, len(y)))
	var solution, fitted mat.VecDense
	if err := solution.SolveVec(x, mat.NewVecDense(len(y), y)); err != nil {
		t.Fatal(err)
	}
	fitted.MulVec(x, &solution)
	return solution.RawVector().Data[:len(predictors)], stat.RSquaredFrom(fitted.RawVector().Data, y, nil)
}
