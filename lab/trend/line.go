package trend

import (
	"fmt"
	"math"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"
)

// Point is a measured value and its time in seconds.
type Point struct {
	AtSeconds float64 `json:"at"`
	Value     float64 `json:"value"`
}

// Regression is a linear regression of a time series. Slopes are in units of the value per second.
type Regression struct {
	Samples     int     `json:"samples"`
	SpanSeconds float64 `json:"seconds"` // time from the first sample to the last
	Slope       float64 `json:"slope_per_second"`
	// SlopeLowerBound and SlopeUpperBound are the 95 % confidence interval of the slope, if HasConfidenceInterval is
	// set.
	SlopeLowerBound       float64 `json:"low_per_second"`
	SlopeUpperBound       float64 `json:"high_per_second"`
	DegreesOfFreedom      float64 `json:"degrees_of_freedom,omitempty"` // degrees of freedom of the confidence interval
	HasConfidenceInterval bool    `json:"known"`                        // whether there were enough samples for a confidence interval
}

const (
	// minSamples is the smallest number of samples for a regression. With fewer, almost any data would appear to fit a
	// line.
	minSamples = 8
	// minIndependentSamples is the smallest sample size, corrected for autocorrelation, that gives a confidence
	// interval.
	minIndependentSamples = 4
)

// Fit returns the least-squares line through points, which must be sorted by time.
func Fit(points []Point) Regression {
	l := Regression{Samples: len(points)}
	if len(points) < minSamples {
		return l
	}
	if l.SpanSeconds = points[len(points)-1].AtSeconds - points[0].AtSeconds; l.SpanSeconds <= 0 {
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
	if l.HasConfidenceInterval = n >= minIndependentSamples; !l.HasConfidenceInterval {
		l.SlopeLowerBound, l.SlopeUpperBound = l.Slope, l.Slope
		return l
	}
	l.DegreesOfFreedom = n - 2
	half := slopeStandardError(xs, residuals, l.DegreesOfFreedom) * studentTQuantile(0.975, l.DegreesOfFreedom)
	l.SlopeLowerBound, l.SlopeUpperBound = l.Slope-half, l.Slope+half
	return l
}

// slopeStandardError returns the standard error of the regression slope.
func slopeStandardError(xs, residuals []float64, degreesOfFreedom float64) float64 {
	spread := stat.PopVariance(xs, nil) * float64(len(xs))
	return math.Sqrt(floats.Dot(residuals, residuals) / degreesOfFreedom / spread)
}

func studentTQuantile(p, degreesOfFreedom float64) float64 {
	return distuv.StudentsT{Sigma: 1, Nu: degreesOfFreedom}.Quantile(p)
}

// effectiveSampleSize returns the equivalent number of independent samples, given the lag-1 autocorrelation of
// residuals.
func effectiveSampleSize(residuals []float64) float64 {
	squares := floats.Dot(residuals, residuals)
	product := floats.Dot(residuals[1:], residuals[:len(residuals)-1])
	n := float64(len(residuals))
	if squares == 0 {
		return n
	}
	r := max(0, product/squares) // negative autocorrelation must not increase the sample size
	return n * (1 - r) / (1 + r)
}

// Flat reports whether the line shows no significant rise: the slope's confidence interval reaches 0 or below.
func (l Regression) Flat() bool { return l.HasConfidenceInterval && l.SlopeLowerBound <= 0 }

// FlatWithBonferroni is like Flat, with the Bonferroni correction for testing n lines together (docs/decisions/014). Without the
// correction, six flat lines would give a false positive in one run of seven.
func (l Regression) FlatWithBonferroni(n int) bool {
	if l.Flat() || !l.HasConfidenceInterval {
		return l.Flat()
	}
	wider := studentTQuantile(1-0.025/float64(n), l.DegreesOfFreedom) / studentTQuantile(0.975, l.DegreesOfFreedom)
	return l.Slope-(l.Slope-l.SlopeLowerBound)*wider <= 0
}

// TotalIncrease returns the increase of the line from the first sample to the last, or 0 if the line falls.
func (l Regression) TotalIncrease() float64 { return max(0, l.Slope*l.SpanSeconds) }

// FormatSlope formats the slope and its confidence interval, each multiplied by scale.
func (l Regression) FormatSlope(format string, scale float64) string {
	if !l.HasConfidenceInterval {
		return "unknown"
	}
	return fmt.Sprintf(format+" ("+format+" to "+format+")", l.Slope*scale, l.SlopeLowerBound*scale, l.SlopeUpperBound*scale)
}

func coordinates(points []Point) (xs, ys []float64) {
	for _, p := range points {
		xs, ys = append(xs, p.AtSeconds), append(ys, p.Value)
	}
	return xs, ys
}
