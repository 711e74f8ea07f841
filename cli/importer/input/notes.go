package input

import (
	"fmt"
	"slices"
)

const maxNotes = 50

// Notes collects the guesses about an input that the user should know of. It keeps the first sentence on each of at
// most 50 topics.
type Notes struct {
	topics    []string
	Sentences []string
}

// Has reports whether there is a sentence on the topic.
func (n *Notes) Has(topic string) bool { return slices.Contains(n.topics, topic) }

// Add adds a sentence, unless there is one on the topic.
func (n *Notes) Add(topic, format string, args ...any) {
	if len(n.topics) > maxNotes || n.Has(topic) {
		return
	}
	sentence := fmt.Sprintf(format, args...)
	if len(n.topics) == maxNotes {
		sentence = "Further notes were omitted. To see them, add the flags that these notes name."
	}
	n.topics, n.Sentences = append(n.topics, topic), append(n.Sentences, sentence)
}
