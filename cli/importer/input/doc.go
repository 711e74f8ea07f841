// Package input reads rows from a file or a pipe, as databases, spreadsheets and editors write them: CSV, the text
// format of Postgres's COPY, and JSON, also with the type annotations of MongoDB and DynamoDB.
//
// It detects gzip, the encoding, the format, the delimiter and the header. Its memory grows with the longest row, not
// with the input. A bad row carries its own error, and the rows after it are still read.
//
// The package splits CSV itself, because encoding/csv does not tell an empty cell from "", changes CRLF within quotes,
// does not end a line at a lone CR, and cannot resume at the line after an unclosed quote.
package input
