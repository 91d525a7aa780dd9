package step

import "redislab/exercises/kit"

// Cursor returns the selected choice of the open question, or -1.
func (m *Machine) Cursor() int { return m.choiceCursor }

// Guess returns the learner's answer to the step's question, or -1.
func (m *Machine) Guess() int { return m.state().guess }

// Answer returns what has happened, once a step with a question has passed. Otherwise it returns nil.
func (m *Machine) Answer() *kit.Outcome { return m.state().outcome }

// OffersChoice reports whether a question is open, and has a choice with this key.
func (m *Machine) OffersChoice(key string) bool {
	return m.IsAsking() && m.Current().Question.Index(key) >= 0
}

// CanAnswer reports whether the step takes an answer now.
func (m *Machine) CanAnswer() bool { return m.IsAsking() && m.isIdle() }

// moveChoice selects the next choice of the question, or the previous one if by is -1.
func (m *Machine) moveChoice(by int) {
	if !m.CanAnswer() {
		return
	}
	n := len(m.Current().Question.Choices)
	if m.choiceCursor < 0 && by < 0 {
		m.choiceCursor = 0
	}
	m.choiceCursor = (m.choiceCursor + n + by) % n
}

func (in Answered) apply(m *Machine) {
	if m.CanAnswer() && !m.MustReset() && in.Choice >= 0 && in.Choice < len(m.Current().Question.Choices) {
		m.predict(in.Choice)
	}
}

func (m *Machine) predict(choice int) {
	m.state().guess = choice
	m.emit(Predict{choice}, Prediction)
	m.begin()
	m.pauseEnter()
}

// PredictionScore returns the number of right predictions and of all predictions.
func (m *Machine) PredictionScore() (right, all int) {
	for _, st := range m.steps {
		if st.outcome != nil && st.guess >= 0 {
			all++
			if st.outcome.Right {
				right++
			}
		}
	}
	return right, all
}
