package i18n

import (
	"redislab/lab"
	"redislab/lab/netfault"
	"redislab/lab/say"
	"redislab/node/why"
)

// Strings has every text that the program itself shows. Texts with a % are formats.
type Strings struct {
	// The curriculum.
	LangName, Curriculum, Mode, Watch, Do, Goal, WatchHint, DoHint, GoalHint, ChallengeHint, LessonsDone, StepsCount, NodesCount, After string
	Start, Help, Quit, Back, Language, Reset, Move, OtherChapter, Select, ResetAsk, ResetDone, Yes, No, LeaveAsk                        string
	Demo, DemoNext, DemoGoOn, DemoDone, StartTitle, PathDone, LangKey, ClaimsKey                                                        string
	Search, EndSearch, NothingFound, Closest, GoesOn                                                                                    string
	RestartAsk, TooSmall, TooSmallHint, Steps, NeedsMissing, NeedsMissingHere, NotKept                                                  string

	// The start screen.
	Tagline, TaglineMore, StartOpen, StartOtherMenu, StartScreen, HelpStart, StartLearn, StartResume, AboutResume, StartDemo, StartMinutes string
	AboutDemo, StartPath, StartHour, AboutPath, AboutRecap, StartAll, AboutAll, StartOwn, AboutOwn, StartLaunch, StartSingle, AboutSingle  string
	StartReplicas, AboutReplicas, StartSentinel, AboutSentinel, StartCluster, AboutCluster, StartStory, AboutStory, StartFree, AboutFree   string
	StartScenes, SceneTags, AboutTags, SceneKill, AboutKill, SceneReshard, AboutReshard                                                    string

	// The summary of the path.
	RecapTitle, RecapHint, HelpRecap, RecapScore, RecapSeen, RecapMissed, RecapIncident, RecapNext, RecapNothingSeen, RecapNothingMissed             string
	RecapNothingNext, RecapPartly, RecapYouSaid, RecapAnswer, RecapValue, RecapCorrected, RecapOnPath, RecapBuildsOn, RecapLeadsUpTo, RecapSameTopic string
	RecapWhereMissed, RecapReadOn, RecapOpen, RecapOtherPart, RecapSave, RecapAskAgain, RecapSaved, RecapSavedThere, RecapNotSaved, QuizOf           string
	QuizRight, QuizWrong, QuizResult                                                                                                                 string

	// The claims of the documents.
	Handout, HandoutHint, ProveIt, OnlyDoubtful, AllClaims, ClaimsCount, ClaimsLegend, NoClaim, HelpHandout, ProvedIn string
	ClaimTrue, ClaimDated, ClaimFalse, ClaimVague, ClaimCalculation, ClaimSetUp                                       string

	// Challenges.
	AskHint, HintOf, HintMore, HintGoal, HintLast, HintCosts, Reach, SolvedIn, SolvedByLab, SawSolution string

	// The help.
	PrimaryHelp, ModeHelp, HelpTitle, HelpClose, HelpCurriculum, HelpLesson, HelpConsole, HelpAt, HelpMore, HelpSigns string

	// A lesson.
	Step, Checks, Console, Events, Topology, StepOf, Starting, StartFailed, StartFailedHint, Retry                 string
	Cancel, PredictStatus, PredictThere, Answer, Choose, ReadyWatch, ReadyLook, ReadyDo, YourTurn, YourTurnNothing string
	YourTurnTyping                                                                                                 string

	// A lesson's actions and states.
	RunStep, SetScene, Check, CheckAgain, NextStep, Solve, NextLesson, Acting, Checking, Solving, BreaksFirst               string
	LineNext, LinePaused, PaceNext, PaceStop, PaceGoOn                                                                      string
	Complete, ClearLine, InFull, InShort, PortsTaken, TypedHere, LineEmpty, SolveAsk, SolveYes, SolveNo                     string
	GoingBack, StepLost, LostCheck, LostHint, StageChanged, NotAsked, NotAskedTyping, RestartStep, RestartWhole, Comma      string
	NotDone, KeepsChecking, SeeAnswer, PassedUnread, AnswerFirst, BeginFirst, LabTypesIt, PredictRead, NextPage, LeavePager string
	GivenUp, Failed, Passed, NotYet, LessonDone, LessonDoneBody, Predictions                                                string

	// A lesson's panes.
	TypeThese, LabTypes, LookAt, LookAfter, SolveHint, Measured, MeasureOf, Right, Wrong, NoGuess, RightAnswer, Awaited, Seen string
	NoChecks, ChecksLater, NoEvents, More, MoreSpace, NextPane, OpenConsole, Faults, Time, FaultsTitle, TimeTitle             string
	Playground, Program, PlayStatus, PlayLeave, PlayAgain, PlayKept, PlayKeptThere, KeepPlay                                  string
	Programs, ProgramsTitle, LoadWrites, LoadReads, LoadMessages, NoteWrites, NoteReads, NoteMessages, LoadRate, LoadNone     string
	SearchFaults, SearchTitle, SearchOneNode, SearchMinority, SearchAnything, SearchBegins, SearchProgress                    string
	SearchFound, SearchNothing, SearchWatch                                                                                   string
	PlayStays, NoteStays, RewindTitle, RewindAll, RewindTo                                                                    string
	Restart, ScrollKeys, LabBusy, Applied, Stopping, NotNow, ModeLater, NotHere, EarlierSteps, Rereading, ReadOn              string

	// The console.
	Send, Suggested, NextNode, LeaveConsole, History, ClearScreen, GiveUp, ConsoleWaiting                string
	ConsoleFollows, ConsoleShows, ConsoleOptions, ConsoleForLab, ConsoleTooLong, FollowHelp              string
	ConsoleStreaming, ConsoleTry, ConsoleNoNode, ConsoleSeveralNodes, ConsoleStopped, ConsolePlaceholder string

	// The faults menu.
	FaultKill, FaultStop, FaultRestart, FaultPause, FaultResume, FaultOneWay, FaultIsolate  string
	FaultHeal, NoteKill, NoteStop, NoteRestart, NotePause, NoteOneWay                       string
	NoteIsolate, NoteHeal, FaultWhich, FaultLink                                            string
	ClientsWord, FaultPartition, NotePartition, PartitionTitle, PartitionGo, PartitionSides string
	FaultClass, ClassAll, ClassReplication, ClassSentinel, ClassBus, ClassClient, EveryNode string

	// The time menu.
	TimePause, TimeResume, TimeStep, TimeSpeed, TimeNormal, TimeNotHere, TimePausedMark, TimeMenuHint string

	// The lanes of a failover.
	Failovers, LanesView, ListView, NoFailovers, NoSentinels, LanesHelp                                                                                                                                string
	LaneVote, LaneElected, LaneSelected, LanePromoted, LaneSwitch, LaneWrites, LaneFailing, LaneNoReason                                                                                               string
	LaneSinceOf, LaneDownAfterOf, LaneTookOf, LaneRunsOf, LaneNoWritesOf, ShardNoWritesOf, LaneAbortOf, LaneBackOf                                                                                     string
	LaneDemotedOf, LaneReconfOf, LaneAsks, Wall, WallNoWritesOf, WallWroteAgain, LaneLeftOf, LaneSeveral, LaneCloser, LaneZoom, LaneMove, LaneSDownInOf, LanePFailInOf, LaneDownInOf, LaneUnknownFault string

	// What is true of a master, and what follows from it.
	LaneDownOf, LaneSilentOf, LaneNoSentinelsOf, LaneNoMastersOf, LaneSuspectedOf, LaneWhy, LaneElecting string

	// The stream of changes and its replicas.
	Flow, FlowView, FlowHelp, FlowNone, FlowNoBacklog, FlowKeptOf, FlowRateOf, FlowHasAll, FlowBehindOf, FlowFullCopy string
	FlowNoMaster, FlowResumesOf, FlowFellOut, FlowLegend                                                              string

	// What the nodes of a cluster believe about each other.
	Beliefs, BeliefsView, BeliefsHelp, NoCluster, NoBeliefs, BeliefSees, BeliefUnknown, BeliefState, BeliefDown, BeliefMost, BeliefReplicaOf, BeliefSlotsOf, BeliefLegend string

	// The drawing.
	TopoMaster, TopoReplica, TopoOffset, TopoLag, TopoKeys, TopoSync, TopoDown                                                                                      string
	TopoUnknown, TopoFaults                                                                                                                                         string
	TopoIsolated, TopoReplicas, TopoAll, TopoSentinels, TopoSlots, TopoAgreeOf, TopoQuorumOf, TopoQuorumsOf, TopoRefuseOf, TopoEpoch, TopoConfig                    string
	TopoSayDownOf, TopoCluster, TopoSentOf, TopoTriesOf, TopoSlotsTriesOf, TopoIslandOf, TopoWritesOf, TopoNoMaster, TopoLeader, TopoCandidate, TopoVoted, TopoTilt string

	// The stage: nodes, keys on the slot bar, a reshard, and the beats of an election.
	StageMaster, StageReplicaOf, StageKeysOf, StageOneKey, StageSlotsOf, StageNoSlots, StageUnowned, StageMoreOf, StageTwoMastersOf  string
	StageCountOf, StageVotesOf, StageVotedOf, StagePromoted, StageChosen, StageMovedOf, StageMovingOf, StageTimedOut, StageWatchesOf string
	StageMovedToOf, StageAskToOf, StageWholeKey, StageTagOnly, StageSameSlot                                                         string
	PhaseSilence, PhaseRequest, PhaseVotes, PhaseLeader, PhasePromotion, PhaseSlots, PhaseAnnounce, PhaseClient                      string
	BeatSilentOf, BeatSuspectOf, BeatFailOf, BeatAskOf, BeatVoteOf, BeatWonOf, BeatSlotsOf, BeatClientOf, BeatMovedOf                string
	BeatSDownOf, BeatODownOf, BeatStandsOf, BeatLeadsOf, BeatChosenOf, BeatPromotedOf, BeatSwitchOf, BeatFoundOf                     string
	BeatForcedOf, BeatNoQuorumOf, BeatNoMajorityOf, StageAgrees, StageWasMaster, HintBreak                                           string
	BeatAbortOf, BeatBackOf, BeatAtOf, SlowMotion, Replay, ReplaySteps, ReplaySkip, ReplayEnd, ReplayHelp, EventsHelp                string

	// The slots of a cluster.
	Slots, SlotsHelp, SlotsView, SlotsNone, SlotsNobody, SlotsListed, SlotsMapOf, SlotsWhole, SlotsHalf, SlotsSigns, SlotsOne, SlotsPrompt, SlotsTagOf string
	SlotsMigrating, SlotsImporting, SlotsClient, SlotsTwoKeys, SlotsNewKeyOf, SlotsNoString, SlotsDot, SlotsSeenOf                                     string
	SlotsIn, SlotsOut, SlotsGoTo, SlotsOther, SlotsOpen, SlotsNext, SlotsRest, SlotsBack                                                               string

	// Lessons and nodes that run without the terminal program.
	RunPassed, RunFailed, RunSkipped, RunError, RunLesson, RunUnsolved, RunSaw, RunAwaited, RunAnswer, RunOK, RunNotOK, RunSummary string
	UpReady, UpStopped, LintSound                                                                                                  string

	// The program in its Docker image.
	ContainerNodes, ContainerStep, ContainerUp                       string
	ClassOnlyContainer, ClassPublish, ClassNameHost, ClassPublishWeb string

	// A class that logs in by SSH.
	ClassReady, ClassTyping, ClassPassword, ClassKeys, ClassHostKey, ClassOnlyHere, ClassProgress, ClassStop  string // for the teacher
	ClassOver, ClassCame, ClassWent, ClassIdle, ClassTaken, ClassAgain, ClassFull, ClassName, ClassNoTerminal string // for students
	ClassPlan, ClassLeftOut, ClassNeedsKey, ClassWeb, ClassEnded, ClassPlaces, ClassDismissed, PlanDone       string
	ClassSaved, ClassNotSaved                                                                                 string
	AskWho, AskSame, AskSameOnline, AskOther, AskKey, AskRenamed                                              string // for students of the same name

	// The teacher's screen and the web page.
	TeachTitle, TeachHere, TeachStuck, TeachMemory, TeachTries, TeachWaiting, TeachLink, TeachUnread, NoLesson, CheckMissing                  string
	LinkOnline, LinkSilent, LinkOffline, LinkLeft                                                                                             string
	NeedLink, NeedLab, NeedRoom, NeedTime, NeedReset, NeedTypos, NeedTries, NeedProgress, NeedKey, NeedDone                                   string
	TeachScreen, TeachMessage, TeachAll, TeachPause, TeachResume, TeachChart, TeachWelcome, TeachEnd, TeachLeave, TeachReveal, TeachOtherPoll string
	TeachTo, TeachToAll, TeachSent, TeachPaused, TeachGone, TeachNoScreen, TeachEndAsk, TeachEndUnsaved, TeachDismissAsk                      string
	TeachNewsOf, TeachNoNews, TeachNoPolls, TeachVotes, TeachPollOf, TeachNoAnswer, TeachHelp                                                 string
	DeskMessage, DeskClose, DeskPause, DeskPaused, DeskKept, DeskWatched                                                                      string
	WebHere, WebWaiting, WebNobody, WebPoll, WebNews, WebLost, WebPassword, WebOpen, WebWrong, WebWait                                        string

	// What learners did.
	ReportTitle, ReportClass, ReportWrong, ReportTrouble, ReportStudent, ReportStudents, ReportSteps, ReportRight, ReportFailed string
	ReportHints, ReportSolved, ReportPoints, ReportMinutes, ReportLast, ReportOf, ReportWrongOf, ReportQuestion, ReportGuess    string
	ReportAnswer, ReportStep, ReportDone, ReportLesson, OwnRecord, OwnPredictions, PointsOf, GradeNote                          string

	// Words for things that have a name in the code, by that name.
	FaultKinds map[netfault.Kind]FaultWords
	Needs      map[lab.Capability]string
	Classes    map[lab.Class]string
	States     map[lab.NodeState]string
	Rules      map[string]string // what prevents a failover
	Reasons    why.Words         // the details of these rules
	lang       say.Lang
}

// word is one text in both languages, side by side so that neither is forgotten.
type word struct {
	at     *string
	en, zh string
}

// words lists all texts in groups.
func (s *Strings) words() [][]word {
	return [][]word{
		s.start(), s.recap(),
		s.curriculum(), s.handout(), s.challenge(), s.help(), s.lesson(), s.actions(), s.panes(),
		s.console(), s.faults(), s.times(), s.lanes(), s.flow(), s.beliefs(), s.drawing(), s.slots(), s.run(), s.class(), s.teacher(), s.report(),
		s.container(), s.stage(), s.beats(),
	}
}
