// Package witness is the third voter in a world of two regions. It takes part in the election of leaders for handles
// (I10), so that one region keeps a quorum when the other is lost. It stores only its vote, in a file.
//
//	reports of both regions ─▶ Witness ─▶ vote in the file ─▶ its own reports
//
// While the witness is down, the two regions form a quorum as long as they reach each other. If the file is lost, the
// witness recovers its vote from the regions' reports.
package witness
