package text

// Deprecated: Use [CharRange].
type Letters = CharRange
