package trust

// Read is what Watch does each second.
func (t *Trust) Read() error { return t.reload() }
