package trend

import (
	"fmt"
	"math"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"
)

// Point is a measured value and its time in seconds.
type Point struct {
	At    float64 `json:"at"`
	Value float64 `json:"value"`
}

// Line is a linear regression of a time series. Slopes are in units of the value per second.
type Line struct {
	Samples int     `json:"samples"`
	Seconds float64 `json:"seconds"` // time from the first sample to the last
	Slope   float64 `json:"slope_per_second"`
	// SlopeLowerBound and SlopeUpperBound are the 95 % confidence interval of the slope, if HasConfidenceInterval is
	// set.
	Low              float64 `json:"low_per_second"`
	High             float64 `json:"high_per_second"`
	DegreesOfFreedom float64 `json:"degrees_of_freedom,omitempty"` // degrees of freedom of the confidence interval
	Known            bool    `json:"known"`                        // whether there were enough samples for a confidence interval
}

const (
	// minSamples is the smallest number of samples for a regression. With fewer, almost any data would appear to fit a
	// line.
	minSamples = 8
	// minIndependentSamples is the smallest effective sample size that yields a confidence interval. A curved series,
	// such as an accelerating lag, falls below it however many samples it has.
	minIndependentSamples = 4
)

// Fit returns the least-squares line through points, which must be sorted by time.
func Fit(points []Point) Line {
	l := Line{Samples: len(points)}
	if len(points) < minSamples {
		return l
	}
	if l.Seconds = points[len(points)-1].At - points[0].At; l.Seconds <= 0 {
		return l
	}
	xs, ys := coordinates(points)
	var intercept float64
	intercept, l.Slope = stat.LinearRegression(xs, ys, nil, false)
	residuals := make([]float64, len(xs))
	for i := range xs {
		residuals[i] = ys[i] - intercept - l.Slope*xs[i]
	}
	n := effectiveSampleSize(residuals)
	if l.Known = n >= minIndependentSamples; !l.Known {
		l.Low, l.High = l.Slope, l.Slope
		return l
	}
	l.DegreesOfFreedom = n - 2
	half := slopeStandardError(xs, residuals, l.DegreesOfFreedom) * quantile(0.975, l.DegreesOfFreedom)
	l.Low, l.High = l.Slope-half, l.Slope+half
	return l
}

// slopeStandardError returns the standard error of the regression slope.
func slopeStandardError(xs, residuals []float64, freedom float64) float64 {
	var squares, spread float64
	mean := stat.Mean(xs, nil)
	for i, x := range xs {
		squares += residuals[i] * residuals[i]
		spread += (x - mean) * (x - mean)
	}
	return math.Sqrt(squares / freedom / spread)
}

func quantile(p, freedom float64) float64 {
	return distuv.StudentsT{Sigma: 1, Nu: freedom}.Quantile(p)
}

// effectiveSampleSize returns the equivalent number of independent samples, given the lag-1 autocorrelation of
// residuals.
func effectiveSampleSize(residuals []float64) float64 {
	var product, squares float64
	for i, r := range residuals {
		squares += r * r
		if i > 0 {
			product += r * residuals[i-1]
		}
	}
	n := float64(len(residuals))
	if squares == 0 {
		return n
	}
	r := max(0, product/squares) // negative autocorrelation must not increase the sample size
	return n * (1 - r) / (1 + r)
}

// Flat reports whether the line shows no significant rise: the slope's confidence interval reaches 0 or below.
func (l Line) Flat() bool { return l.Known && l.Low <= 0 }

// FlatAmong is like Flat, with the Bonferroni correction for testing n lines together (docs/decisions/014). Without the
// correction, six flat lines would give a false positive in one run of seven.
func (l Line) FlatAmong(n int) bool {
	if l.Flat() || !l.Known {
		return l.Flat()
	}
	wider := quantile(1-0.025/float64(n), l.DegreesOfFreedom) / quantile(0.975, l.DegreesOfFreedom)
	return l.Slope-(l.Slope-l.Low)*wider <= 0
}

// Rise returns the increase of the line from the first sample to the last, or 0 if the line falls.
func (l Line) Rise() float64 { return max(0, l.Slope*l.Seconds) }

// FormatSlope formats the slope and its confidence interval, each multiplied by units and printed with format.
func (l Line) FormatSlope(format string, units float64) string {
	if !l.Known {
		return "unknown"
	}
	return fmt.Sprintf(format+" ("+format+" to "+format+")", l.Slope*units, l.Low*units, l.High*units)
}

func coordinates(points []Point) (xs, ys []float64) {
	for _, p := range points {
		xs, ys = append(xs, p.At), append(ys, p.Value)
	}
	return xs, ys
}
