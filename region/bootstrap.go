package region

import "time"

// BootstrapStatus reports the progress of installing a peer's snapshot, and the result of the previous installation.
// The row and byte counts refer to the transfer in progress.
type BootstrapStatus struct {
	Reason         string  `json:"why,omitempty"`   // why a snapshot is needed; "" once one is installed
	Donor          string  `json:"donor,omitempty"` // the peer that is sending the snapshot; "" if there is none
	RowsReceived   int64   `json:"rows"`
	TotalRows      int64   `json:"of"` // the estimated total number of rows
	BytesReceived  int64   `json:"bytes"`
	ElapsedSeconds float64 `json:"seconds"`
	SecondsLeft    float64 `json:"seconds_left"` // the estimated remaining time; -1 if unknown

	Failure    string           `json:"failure,omitempty"` // the error of the last attempt; "" if it succeeded
	LastResult *BootstrapResult `json:"last,omitempty"`    // the latest snapshot that this process installed, or nil
}

// BootstrapResult describes a snapshot that was installed.
type BootstrapResult struct {
	Donor      string    `json:"donor"`
	Rows       int64     `json:"rows"`
	Seconds    float64   `json:"seconds"`
	FinishedAt time.Time `json:"at"` // when the installation finished
}
