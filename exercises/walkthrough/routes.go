package walkthrough

import (
	"slices"
	"sync"

	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/documents"
)

// Routes returns the main routes of the documents. A route has its document's ID, sections and claims, but fewer steps.
// It takes each of its lessons whole, on one lab. It may end with a section for practice.
// All callers share the result, and must not change it.
func Routes() []Document { return builtRoutes() }

// FindRoute returns the main route of the document with an ID.
func FindRoute(id string) (Document, bool) { return course.Find(Routes(), id) }

var builtRoutes = sync.OnceValue(func() (all []Document) {
	for _, long := range outlinedDocuments() {
		all = append(all, buildRoute(long, routeLabs()[long.ID]))
	}
	return all
})

// routeLab is a lesson of a main route.
type routeLab struct {
	lesson string
	begins sections
}

// sections maps the step at which a section begins to that section's number.
type sections map[string]string

// routeLabs returns the labs of each document, by its ID.
func routeLabs() map[string][]routeLab {
	return map[string][]routeLab{
		"document-1": {
			{documents.SingleID, sections{"start": "1"}},
			{documents.ReplicasID, sections{"start": "2.1", "write": "2.2", "read-only": "2.3", "master-stops": "2.4"}},
			{documents.SentinelsID, sections{"start": "3.1", "ask": "3.2", "return": "3.3"}},
			{documents.ClusterID, sections{"start": "4.1", "tags": "4.2", "rejoin": "4.2.1", "masters": "4.2.2",
				"gossip": "4.2.3", "redirect": "4.2.4", "suspect": "4.2.5"}},
			{documents.ProtectID, sections{"protect": "+"}},
		},
		"document-2": {
			{documents.SlotsAndSettingsID, sections{"batch": "1", "settings": "2"}},
			{documents.ResizeID, sections{"start": "3.1", "create": "3.2", "plan": "3.3", "check": "3.4", "info": "3.5",
				"moved": "4", "spare": "5.1", "drain": "5.2", "detect": "6.1", "recover": "6.2", "manual": "6.3"}},
			{documents.RetireID, sections{"spare": "+"}},
		},
		"document-3": {
			{documents.PSyncID, sections{"start": "1", "ask-all": "2", "offset": "3", "third": "4", "reconnect": "5",
				"promote": "6"}},
			{documents.FindTheMasterID, sections{"address": "7"}},
			{documents.FindTheSlotID, sections{"slot": "8"}},
		},
		"document-4": {
			{documents.ReplicaMessagesID, sections{"full": "1", "by-hand": "2"}},
			{documents.SentinelMessagesID, sections{"links": "3", "opinion": "4"}},
			{documents.ClusterMessagesID, sections{"meet": "5", "ask": "6", "replicate": "7", "header": "8"}},
		},
		"document-5": {
			{documents.ArrangeID, sections{"heartbeat": "4.1", "star": "4.2.1.1", "detach": "4.2.1.2", "partial": "4.2.1.3"}},
			{documents.DeployID, sections{"replica-dies": "4.2.2"}},
			{documents.AssembleID, sections{"slot": "4.2.3.1", "meet": "4.2.3.2", "gossip": "4.2.3.3"}},
			{documents.OperateID, sections{"suspect": "4.2.3.4", "stranded": "4.2.3.5", "behind": "4.2.3.6",
				"skew": "4.2.3.7", "proxy": "4.3", "two-masters": "+"}},
		},
	}
}

func buildRoute(long Document, labs []routeLab) Document {
	route := long
	route.Sections, route.IsHandsOn, route.End = nil, true, course.RecapAndOffers
	isOnRoute := func(ex *course.Lesson) bool { return ex.Chapter == documents.ChapterID }
	for _, l := range labs {
		lesson := findLesson(exercises.Summaries(), l.lesson)
		for i, step := range lesson.Steps {
			if number, ok := l.begins[step.Name]; ok {
				s := long.Sections[long.IndexOf(number)]
				s.Deeper = slices.DeleteFunc(material(s), isOnRoute)
				s.Steps, s.OtherVersions = nil, append(releasedVersions(long.ID, number), s.Steps)
				if isOnlyOnRoute(s) { // whoever has finished the long version stays finished
					s.OtherVersions = append(s.OtherVersions, long.Sections[long.IndexOf(number)-1].Steps)
				}
				route.Sections = append(route.Sections, s)
			}
			section := &route.Sections[len(route.Sections)-1]
			section.Steps = append(section.Steps, Step{Lesson: lesson, Index: i})
		}
	}
	return route
}

// material returns the lessons that a section has steps of, and then the others that prove its claims.
func material(s Section) (lessons []*course.Lesson) {
	steps := slices.Clone(s.Steps)
	for _, claim := range s.Claims {
		proof, _ := ProofOf(claim, exercises.Summaries()) // every claim has one
		steps = append(steps, proof)
	}
	for _, step := range steps {
		if !slices.Contains(lessons, step.Lesson) {
			lessons = append(lessons, step.Lesson)
		}
	}
	return lessons
}
