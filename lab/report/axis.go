package report

import (
	"math"
	"strconv"

	"gonum.org/v1/plot"
)

// Axis describes the X or Y axis of a chart.
type Axis struct {
	Label    string `json:"label"`
	LogScale bool   `json:"log,omitempty"` // logarithmic scale; values of 0 and below are omitted
}

// configure sets the label, range and ticks of axis. Call it after all curves have been added to the plot.
func (a Axis) configure(axis *plot.Axis) {
	axis.Label.Text = a.Label
	if !a.LogScale {
		axis.Min = min(0, axis.Min) // include zero, so that differences are not exaggerated
		axis.Tick.Marker = plot.TickerFunc(linearTicks)
		return
	}
	if !(axis.Min > 0) || math.IsInf(axis.Max, 0) {
		axis.Min, axis.Max = 1, 10 // default range for an axis without data
	}
	axis.Min, axis.Max = roundDownToTick(axis.Min), roundUpToTick(axis.Max)
	axis.Scale, axis.Tick.Marker = plot.LogScale{}, plot.TickerFunc(logTicks)
}

// linearTicks returns the default ticks, without trailing zeros in their labels.
func linearTicks(low, high float64) []plot.Tick {
	ticks := plot.DefaultTicks{}.Ticks(low, high)
	for i, t := range ticks {
		if t.Label != "" {
			ticks[i].Label = formatNumber(t.Value)
		}
	}
	return ticks
}

// logTicks returns ticks at 1, 2 and 5 times each power of ten, so that a range within one decade has ticks too.
func logTicks(low, high float64) []plot.Tick {
	var ticks []plot.Tick
	for v := roundDownToTick(low); v <= high*1.001; v = roundUpToTick(v * 1.001) {
		ticks = append(ticks, plot.Tick{Value: v, Label: formatNumber(v)})
	}
	return ticks
}

// roundDownToTick returns the largest value at or below v that is 1, 2 or 5 times a power of ten.
func roundDownToTick(v float64) float64 {
	decade := math.Pow(10, math.Floor(math.Log10(v)))
	for _, step := range []float64{5, 2} {
		if v >= step*decade {
			return step * decade
		}
	}
	return decade
}

func roundUpToTick(v float64) float64 {
	decade := math.Pow(10, math.Floor(math.Log10(v)))
	for _, step := range []float64{1, 2, 5} {
		if v <= step*decade {
			return step * decade
		}
	}
	return 10 * decade
}

func formatNumber(v float64) string { return strconv.FormatFloat(v, 'g', 6, 64) }
