// Package importer implements `pangea import`, which makes records equal to the rows of a file.
//
// The first rows decide the form of each column.
// Rows are mapped to records and grouped in chunks. For each chunk the importer reads the stored records, and writes
// only what differs, so it needs no checkpoint to resume. Several chunks run at once, and their results are reported
// in the order of the input.
package importer
