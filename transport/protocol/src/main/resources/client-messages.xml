<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Stele's native client protocol, version 6. This file is its specification.

  BYTES. Over TCP, all integers little endian.

      client first sends the preface, 8 bytes:   'S' 'T' 'E' 'L' 'E' 0x00 0x01 '\n'     (0x01 = framing version)
      then both sides send frames:

      +==============+=================================================================+
      | length int32 | message | message | ...                  (length bytes in all)  |
      +==============+=================================================================+
                       each: 8 byte messageHeader, fixed block, variable parts (uint32 length, bytes)

  A frame is a sequence of one or more messages. The first one is the request or the reply; those that follow are its
  parts, in pre-order: a message that has parts says in its block how many of each come next. No message has an SBE
  group, so lists are not bounded by a 16 bit count.

  LIMITS. Before the handshake a frame has at most 16 KiB and the handshake must be over within 5 s. Afterwards
  ServerHello gives the longest frame that the server accepts and how many requests may be in flight on the connection,
  and ClientHello the longest frame that the client accepts. A length that is zero, negative or beyond the limit, an
  unknown message, or an inconsistent sequence ends the connection with Goodbye{reason, text}.

  HANDSHAKE
      client                                   server
        | preface                                 |
        | ClientHello             ==============> |
        | <==============            ServerHello  |   or Goodbye, then end of stream
        |                                         |
        | requests                ==============> |   any number up to maxInFlight, in any mixture
        | <==============                replies  |   in any order, matched by correlationId
        | Goodbye{CLOSING}        ==============> |   optional, then end of stream

  TIMELINE. A client that continues the block of its ClientHello with the byte 1 is told which timeline the member serves:
  the block of ServerHello then continues with an io.stele.protocol.TimelineMark, unless the member is older than 0.11.0.
  When the member serves another timeline than it has told, it sends ServerHello again, before any reply from that timeline.

  ONE REQUEST, ONE REPLY
        | PutRequest                        ====> |
        | <====  PutReply                         |
        | <====  PutReply{previous} KeyValue      |   the previous pair, if requested and present
        | <====  ErrorReply                       |   any request may get an ErrorReply

  RANGE: any number of frames of one correlationId. All but the last are flagged `partial`. The pairs of all of
  them, in order, are the result, all at one revision. `count` and `more` are valid only in the last one, which
  also has the last pair.
        | RangeRequest                                   ====> |
        | <====  RangeReply{partial, kvCount=n} KeyValue * n   |
        | <====  RangeReply{partial, kvCount=n} KeyValue * n   |
        | <====  RangeReply{kvCount=n, count, more} KeyValue*n |   an ErrorReply instead ends it early: discard
        | CancelRequest{target}                          ====> |   stops it: ErrorReply{CANCELLED} if it was not over yet

  TRANSACTION, in pre-order; a TxnRequest among the operations brings its own parts (nesting at most 8 deep):
        | TxnRequest{compareCount, successCount, failureCount} |
        |     Compare * compareCount                           |
        |     operation * successCount                         |   operation = PutRequest | RangeRequest
        |     operation * failureCount                         |       | DeleteRangeRequest | TxnRequest | NoOperation
        | <====  TxnReply{succeeded, replyCount}               |
        |            reply * replyCount                        |   reply = PutReply | RangeReply | DeleteRangeReply
        |                                                      |       | TxnReply, each with its own parts
      correlationId, sessionId and sequence of operations within a transaction are 0 and ignored.

  LONG REPLIES other than RangeReply (TxnReply, DeleteRangeReply, LeaseTimeToLiveReply, LeaseLeasesReply): one sequence
  of messages that may be cut between any two messages into several frames. The first frame is flagged `partial`, and
  each further frame starts with a Continuation, flagged `partial` but for the last:
        | <====  DeleteRangeReply{partial, kvCount=9} KeyValue * 4     |
        | <====  Continuation{partial}                KeyValue * 4     |
        | <====  Continuation{}                       KeyValue * 1     |   an ErrorReply instead ends it early: discard

  WATCH. Any number of watches share a connection, identified by their watchId. Once a WatchCreateRequest has its
  WatchCreatedReply, the server pushes its events: pushed messages carry correlationId 0 and are flagged `partial`.
        | WatchCreateRequest                             ====> |
        | <====  WatchCreatedReply{watchId, revision}          |   from startRevision on, or from revision + 1
        | <====  WatchCanceledReply{reason}                    |   instead: the watch was refused
        | <====  WatchEvents{watchIds, n} WatchEvent * n       |   once for all the watches that these events are for
        | <====  WatchEvents{watchIds, 1} WatchEvent KeyValue  |   the previous pair follows its event if requested
        | <====  WatchProgressReply{watchId, revision}         |   all up to this revision was delivered
        | <====  WatchCanceledReply{watchId, compactRevision}  |   ended by the server: compacted, or as reason says
        | WatchCancelRequest                             ====> |
        | <====  WatchCanceledReply{watchId}                   |   after it, no event; an unknown watch is no error
        | WatchProgressRequest{watchIds}                 ====> |   of these watches, or of all on the connection
        | <====  WatchProgressReply{watchId -1, synced}        |
      A watch gets each event once, in the order of revisions. Events of one revision that do not share a frame are flagged
      `fragment`: more of the last revision in the frame are to come for these watches, until a frame without the flag
      (which may be empty), or one that begins with a later revision, ends it. A client that needs whole revisions waits for that.

  LINEARIZABLE READS IN ONE ROUND TRIP. After a read has begun, the client probes the leader, from which it reads, and
  enough voters for a quorum. io.stele.protocol.ReadConfirmation decides whether the result stands.

      | ProbeRequest                                   ====> |   answered before the next request is looked at
      | RangeRequest{serializable, committed}          ====> |   so it reads at that probe's commitIndex, or later
      | <====  ProbeReply{raftTerm, commitIndex, voters}     |
      | <====  RangeReply KeyValue                           |

  TIMINGS. When a request has the flag `timings`, one Timings message ends the last frame of its reply, unless that is an
  ErrorReply. It describes the member that executed the request: for writes the leader, even if they were forwarded.
  Only a long reply that a follower has completed from its own history describes that follower.

  EXACTLY ONCE. Writes carry (sessionId, sequence). If both are 0, there is no deduplication. Otherwise a write that is
  sent again, over any connection and to any member, is not applied again: it gets the original reply.
        | OpenSessionRequest                             ====> |
        | <====  OpenSessionReply{sessionId, slotCount=n}      |
        | PutRequest{sessionId, sequence=7}              ====> |   applied
        | PutRequest{sessionId, sequence=7}              ====> |   not applied again
        | <====  PutReply                                      |   the same for both
  A session has n slots; sequence s, from 1, has slot s mod n. A slot stores its highest sequence and the reply to
  it. So a client may have n writes in flight: it uses a sequence once it has the reply to, or has abandoned, the
  previous one in the same slot, and never reuses one for another write. Sessions live in the replicated state. When
  there are too many, the least recently used are evicted. A write in an unknown session is not applied: ErrorReply
  {ABORTED, notApplied}. If it was sent before, the outcome of that attempt is unknown. A reply of more than 2 KiB, or one for
  which the table has no space, is rebuilt from the repeated request and the history. If its pairs have been compacted,
  the repetition gets ErrorReply{OUT_OF_RANGE, previous} with the write's revision and its flag succeeded, and with applied
  if it has changed a key or else notApplied. Below feature level 7 such a reply is not rebuilt: the repetition gets
  ErrorReply{ABORTED, applied}, which does not say whether a transaction's comparisons held.

  AUTHENTICATION. A connection has one token at a time: ClientHello.credentials, until SetCredentials replaces
  it for the requests that follow. Without a token, the common name of a verified client certificate is the user.
        | AuthenticateRequest{name, password}            ====> |
        | <====  AuthenticateReply{token}                      |   valid on every member
        | SetCredentials{token}                          ====> |   no reply
  After "invalid auth token", "revision of auth store is old" or "user name is empty", authenticate again and retry. These
  errors and "permission denied" describe one attempt: an earlier attempt of the same write may have been applied. While
  authentication is enabled, a session belongs to the user that opened it and is unknown to all others. A denied
  WatchCreateRequest gets an ErrorReply. An open watch outlives its token, but ends with WatchCanceledReply when its user
  loses read permission.

  LABEL INDEXES (feature level 2). The index is not named in a query: it is the one whose prefix contains the whole
  range.

      | IndexCreateRequest, IndexDropRequest           ====> |
      | <====  IndexReply{indexCount=1} IndexItem            |   the index as created, or as it was before the drop
      | IndexListRequest                               ====> |
      | <====  IndexReply{indexCount=n} IndexItem * n        |   by name; a long reply
      | SelectRequest                                  ====> |
      | <====  RangeReply ...                                |   as for a RangeRequest, in key order; the last may be empty
      | SelectWatchRequest                             ====> |
      | <====  WatchCreatedReply ...                         |   as for a WatchCreateRequest, with the same watch IDs

  A bad selector or a missing index gets an ErrorReply. A selector watch gets the changes of the keys that match before
  or after the change, flagged `entered` or `left` where that differs. It needs the state before its first event, so its
  startRevision must be above the compacted revision; WatchCanceledReply.compactRevision is the first one that is.

  FOLLOWING ETCD (feature level 7). A cluster that follows etcd refuses requests for keys, leases and watches with
  ErrorReply{UNAVAILABLE, learner, succeeded}. A connection that has sent a FollowRequest may read and watch them.
        | FollowRequest{CHANGES, number, part=0, partial} ===> |   any number of parts, in order
        | FollowRequest{CHANGES, number, part=1}         ====> |   the last one makes the revision
        | <====  FollowReply                                   |   one for each
  The records of a REPORT may be etcd's cluster ID, an int64. From feature level 8 the cluster keeps it for its TimelineMark.

  REPLIES all start alike: correlationId, revision, raftTerm, flags. `revision` is the key space's revision when the
  reply was made, 0 where it does not apply.

  TRACING. A request frame may end with one TraceContext, after all parts of the request. It counts towards
  the frame limit. The network layer removes it, so it is never replicated. Its block never grows.
        | PutRequest TraceContext{traceId, spanId}       ====> |

  DEADLINES. A connection has one timeout at a time, at first none. It counts from when the server reads a
  request, or would have read it if it had not paused the connection. So that the server can tell that time, the client
  repeats SetTimeout before a request if the last one is older than a 32nd of the timeout. A member does not begin a
  read or a write that it would finish too late.
        | SetTimeout{timeoutMs, spentMs, intervalMs}     ====> |   no reply
        | PutRequest                                     ====> |
        | <====  ErrorReply{RESOURCE_EXHAUSTED, notApplied, more}  the member is overloaded; do not retry at once
        | <====  ErrorReply{DEADLINE_EXCEEDED, notApplied}     |   instead: the timeout had passed already
        | <====  Busy                                          |   unasked: the requests wait their turn, so stay

  TEXTS are for people, and may change in any release. Only etcd's error texts are fixed, because they identify errors in
  etcd's API.

  CHANGES. Fields are appended to blocks with sinceVersion; nothing is moved or removed. Receivers skip what they do
  not know at the end of a block. New messages are sent only to a peer whose hello has a high enough version.
  ServerHello.wireVersion is the lower of the two sides' versions, and both sides refuse one below 6. The WAL and the stored
  replies of sessions still hold messages of lower versions. A message's semanticType says where it may appear; see
  io.stele.protocol.MessageTable, whose rows the build generates from this file.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.stele.protocol.codec"
                   id="7379"
                   version="6"
                   semanticVersion="0.1"
                   description="Stele's native client protocol"
                   byteOrder="littleEndian">
    <types>
        <composite name="messageHeader" description="Message identifiers and length of the fixed block">
            <type name="blockLength" primitiveType="uint16"/>
            <type name="templateId" primitiveType="uint16"/>
            <type name="schemaId" primitiveType="uint16"/>
            <type name="version" primitiveType="uint16"/>
        </composite>
        <composite name="groupSizeEncoding" description="Repeating group dimensions; no message uses one">
            <type name="blockLength" primitiveType="uint16"/>
            <type name="numInGroup" primitiveType="uint16"/>
        </composite>
        <composite name="varBytes" description="Bytes, length first">
            <type name="length" primitiveType="uint32" maxValue="1073741824"/>
            <type name="varData" primitiveType="uint8" length="0"/>
        </composite>
        <composite name="varText" description="UTF-8 text, length in bytes first">
            <type name="length" primitiveType="uint32" maxValue="1073741824"/>
            <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
        </composite>

        <enum name="ErrorCode" encodingType="uint8" description="Kind of failure; the numbers are gRPC's">
            <validValue name="OK">0</validValue>
            <validValue name="CANCELLED">1</validValue>
            <validValue name="UNKNOWN">2</validValue>
            <validValue name="INVALID_ARGUMENT">3</validValue>
            <validValue name="DEADLINE_EXCEEDED">4</validValue>
            <validValue name="NOT_FOUND">5</validValue>
            <validValue name="ALREADY_EXISTS">6</validValue>
            <validValue name="PERMISSION_DENIED">7</validValue>
            <validValue name="RESOURCE_EXHAUSTED">8</validValue>
            <validValue name="FAILED_PRECONDITION">9</validValue>
            <validValue name="ABORTED">10</validValue>
            <validValue name="OUT_OF_RANGE">11</validValue>
            <validValue name="UNIMPLEMENTED">12</validValue>
            <validValue name="INTERNAL">13</validValue>
            <validValue name="UNAVAILABLE">14</validValue>
            <validValue name="DATA_LOSS">15</validValue>
            <validValue name="UNAUTHENTICATED">16</validValue>
        </enum>
        <enum name="GoodbyeReason" encodingType="uint8" description="Why a connection ends">
            <validValue name="CLOSING" description="The sender is closing normally">0</validValue>
            <validValue name="BAD_PREFACE" description="The first bytes match no protocol">1</validValue>
            <validValue name="BAD_LENGTH" description="A frame's length is not within the limits">2</validValue>
            <validValue name="MALFORMED" description="The lengths or counts in a frame are inconsistent">3</validValue>
            <validValue name="UNKNOWN_MESSAGE" description="Template or schema not known, or not allowed here">4</validValue>
            <validValue name="HANDSHAKE_TIMEOUT" description="No ClientHello in time">5</validValue>
            <validValue name="FRAME_TIMEOUT" description="A started frame was not finished in time">6</validValue>
            <validValue name="TOO_MANY_CONNECTIONS" description="The server's limit is reached">7</validValue>
            <validValue name="SLOW_READER" description="The peer did not read its replies in time">8</validValue>
            <validValue name="IDLE" description="Nothing was received for too long">9</validValue>
            <validValue name="UNSUPPORTED_VERSION" description="No common wire version">10</validValue>
            <validValue name="OVERLOADED" description="The server has no memory left for unfinished frames">11</validValue>
            <validValue name="UNAUTHENTICATED" description="The credentials were refused">12</validValue>
            <validValue name="TLS_REQUIRED" description="Plaintext reached a TLS port">13</validValue>
        </enum>
        <enum name="MemberProblem" encodingType="uint8" description="Why writes through a member fail">
            <validValue name="NONE">0</validValue>
            <validValue name="CANNOT_COMMIT" description="Writes do not reach a quorum">1</validValue>
            <validValue name="DISK_STALLED" description="The member has waited for its disk for seconds, without progress">2</validValue>
            <validValue name="DISK_HUNG" description="It has waited so long that a restart may help">3</validValue>
            <validValue name="DECLARED_LOST" description="A recovery or restore has left the member behind">4</validValue>
            <validValue name="REPLICA_BEHIND" description="The read replica lags its cluster, or is cut off from it">5</validValue>
        </enum>
        <enum name="WatchCancelCause" encodingType="uint8" description="Why the server has ended a watch">
            <validValue name="OTHER" description="See compactRevision, and etcd's error text in reason">0</validValue>
            <validValue name="INDEX_DROPPED" description="The selector's index is gone, on every member">1</validValue>
        </enum>
        <enum name="SortOrder" encodingType="uint8" description="Direction; NULL_VAL and unknown values are refused">
            <validValue name="NONE">0</validValue>
            <validValue name="ASCEND">1</validValue>
            <validValue name="DESCEND">2</validValue>
        </enum>
        <enum name="SortTarget" encodingType="uint8" description="Field that is sorted by; unknown values are refused">
            <validValue name="KEY">0</validValue>
            <validValue name="VERSION">1</validValue>
            <validValue name="CREATE">2</validValue>
            <validValue name="MOD">3</validValue>
            <validValue name="VALUE">4</validValue>
        </enum>
        <enum name="CompareTarget" encodingType="uint8" description="Field compared; an unknown one compares as equal">
            <validValue name="VERSION">0</validValue>
            <validValue name="CREATE">1</validValue>
            <validValue name="MOD">2</validValue>
            <validValue name="VALUE">3</validValue>
            <validValue name="LEASE">4</validValue>
        </enum>
        <enum name="CompareResult" encodingType="uint8" description="Relation that must hold; an unknown one always does">
            <validValue name="EQUAL">0</validValue>
            <validValue name="GREATER">1</validValue>
            <validValue name="LESS">2</validValue>
            <validValue name="NOT_EQUAL">3</validValue>
        </enum>
        <enum name="AuthChange" encodingType="uint8" description="What an AuthChangeRequest does; unknown values are refused">
            <validValue name="ENABLE" description="Enables authentication">1</validValue>
            <validValue name="DISABLE" description="Disables authentication">2</validValue>
            <validValue name="USER_ADD" description="name, passwordHash or noPassword">3</validValue>
            <validValue name="USER_DELETE" description="name">4</validValue>
            <validValue name="USER_PASSWORD" description="name, passwordHash">5</validValue>
            <validValue name="USER_GRANT" description="name gets role">6</validValue>
            <validValue name="USER_REVOKE" description="name loses role">7</validValue>
            <validValue name="ROLE_ADD" description="name">8</validValue>
            <validValue name="ROLE_DELETE" description="name; users lose it">9</validValue>
            <validValue name="ROLE_GRANT" description="name gets permission for key and rangeEnd">10</validValue>
            <validValue name="ROLE_REVOKE" description="name loses what it has for exactly key and rangeEnd">11</validValue>
        </enum>
        <enum name="AuthQuestion" encodingType="uint8" description="What an AuthReadRequest reads; unknown values are refused">
            <validValue name="STATUS" description="Whether authentication is enabled">1</validValue>
            <validValue name="USER" description="A user's roles">2</validValue>
            <validValue name="USERS" description="All users">3</validValue>
            <validValue name="ROLE" description="A role's permissions">4</validValue>
            <validValue name="ROLES" description="All roles">5</validValue>
        </enum>
        <enum name="Access" encodingType="uint8" description="What an AccessCheckRequest tests; unknown values are denied">
            <validValue name="USER" description="The caller is authenticated">1</validValue>
            <validValue name="READ" description="The caller may read the key range">2</validValue>
            <validValue name="WRITE" description="The caller may write the key range">3</validValue>
            <validValue name="READWRITE" description="Both">4</validValue>
            <validValue name="ROOT" description="The caller has the root role">5</validValue>
        </enum>
        <enum name="TokenAction" encodingType="uint8" description="What a TokenRequest does">
            <validValue name="ISSUE" description="Stores tokenHash for the user; the entry's log index identifies the token">1</validValue>
            <validValue name="RENEW" description="Restarts the TTL of the token issued at logIndex">2</validValue>
            <validValue name="EXPIRE" description="Removes tokens last issued or renewed at or before logIndex">3</validValue>
            <validValue name="REVOKE" description="From feature level 8: removes the token issued at logIndex">4</validValue>
        </enum>
        <enum name="FollowAction" encodingType="uint8" description="What a FollowRequest does">
            <validValue name="REPORT" description="Records that etcd had the revision `number` at timeMs; with 0 it only asks for the reply">0</validValue>
            <validValue name="CHANGES" description="The records are the changes of the revision `number`, unless the cluster has it already">1</validValue>
            <validValue name="ACCESS" description="The records replace all users and roles, if `number` is above the reply's accessNumber">2</validValue>
            <validValue name="LEASES" description="The records grant leases, or end leases that have no keys">3</validValue>
            <validValue name="COMPACT" description="Compacts at the revision `number`, if that is possible">4</validValue>
            <validValue name="SERVE" description="Stops following and serves clients, if the newest revision is `number`">5</validValue>
        </enum>
        <enum name="MemberOperation" encodingType="uint8" description="What a MemberChangeRequest does">
            <validValue name="ADD" description="Adds a voter">1</validValue>
            <validValue name="ADD_LEARNER" description="Adds a learner">2</validValue>
            <validValue name="PROMOTE" description="Makes a learner a voter">3</validValue>
            <validValue name="REMOVE" description="Removes the member">4</validValue>
            <validValue name="UPDATE" description="Sets the member's peer URLs">5</validValue>
            <validValue name="PUBLISH" description="Sets the member's name and client URLs, and makes a standby a plain replica">6</validValue>
            <validValue name="ADD_AUTO_PROMOTED" description="From feature level 3: adds a learner that the leader promotes once it has caught up">7</validValue>
            <validValue name="REPLACE" description="From feature level 3: replaces the member with a learner, whose ID the reply has">8</validValue>
            <validValue name="ADD_REPLICA" description="From feature level 6: adds a read replica, a learner that serves clients">9</validValue>
            <validValue name="PUBLISH_STANDBY" description="From feature level 8: PUBLISH of a read replica that has the cluster's keys; without a name, it withdraws that mark">10</validValue>
            <validValue name="DEMOTE" description="From feature level 8: makes a voter a standby">11</validValue>
        </enum>
        <enum name="AlarmAction" encodingType="uint8" description="What an AlarmRequest does; etcd's numbers">
            <validValue name="LIST" description="Lists the alarms">0</validValue>
            <validValue name="ACTIVATE" description="Raises an alarm">1</validValue>
            <validValue name="DISARM" description="Clears an alarm">2</validValue>
        </enum>
        <enum name="DowngradeAction" encodingType="uint8" description="What a DowngradeRequest does; etcd's numbers">
            <validValue name="VALIDATE" description="Checks the target version">0</validValue>
            <validValue name="ENABLE" description="Records the target version">1</validValue>
            <validValue name="CANCEL" description="Clears the target version">2</validValue>
        </enum>
        <enum name="PermissionType" encodingType="uint8" description="The access to a key range; NULL_VAL: none was given">
            <validValue name="READ">0</validValue>
            <validValue name="WRITE">1</validValue>
            <validValue name="READWRITE">2</validValue>
        </enum>

        <enum name="LabelFormat" encodingType="uint8" description="How labels are read from a value; unknown values are refused">
            <validValue name="JSON" description="The string members of the object at a JSON pointer">1</validValue>
            <validValue name="KUBERNETES" description="metadata.labels in the API server's protobuf or JSON encoding">2</validValue>
        </enum>
        <enum name="IndexState" encodingType="uint8" description="Whether queries use the index yet">
            <validValue name="BUILDING" description="Existing keys are being added; queries are answered by a scan">1</validValue>
            <validValue name="READY" description="Every key under the prefix is indexed">2</validValue>
        </enum>

        <set name="PutFlags" encodingType="uint8" description="Options of a put">
            <choice name="previous" description="Reply with the previous pair">0</choice>
            <choice name="ignoreValue" description="Keep the key's value; the value sent must be empty">1</choice>
            <choice name="ignoreLease" description="Keep the key's lease; the lease sent must be 0">2</choice>
            <choice name="timings" description="End the reply with Timings">7</choice>
        </set>
        <set name="RangeFlags" encodingType="uint8" description="Options of a range">
            <choice name="keysOnly" description="Leave out the values">0</choice>
            <choice name="countOnly" description="Only count: no pairs">1</choice>
            <choice name="serializable" description="Answer from this member alone; may be stale">2</choice>
            <choice name="committed" sinceVersion="4" description="With serializable: first apply the commit index that the member has now">3</choice>
            <choice name="timings" description="End the reply with Timings">7</choice>
        </set>
        <set name="SelectFlags" encodingType="uint8" description="Options of a label query">
            <choice name="keysOnly" description="Leave out the values">0</choice>
            <choice name="countOnly" description="Only count: no pairs">1</choice>
            <choice name="serializable" description="Answer from this member alone; may be stale">2</choice>
            <choice name="skipCount" description="Stop at the limit, as pagination should: count is then the number of pairs sent">3</choice>
            <choice name="timings" description="End the reply with Timings">7</choice>
        </set>
        <set name="DeleteRangeFlags" encodingType="uint8" description="Options of a deletion">
            <choice name="previous" description="Reply with the pairs deleted, in key order">0</choice>
            <choice name="timings" description="End the reply with Timings">7</choice>
        </set>
        <set name="TxnFlags" encodingType="uint8" description="Options of a transaction">
            <choice name="timings" description="End the reply with Timings">7</choice>
        </set>
        <set name="CompactFlags" encodingType="uint8" description="Options of a compaction">
            <choice name="physical" description="Reply when the space has been freed, not when it was accepted">0</choice>
        </set>
        <set name="LeaseFlags" encodingType="uint8" description="Options of a lease query">
            <choice name="keys" description="Reply with the keys attached">0</choice>
        </set>
        <set name="AuthFlags" encodingType="uint8" description="Options of a change of users">
            <choice name="noPassword" description="The user has no password, and authenticates only by certificate">0</choice>
        </set>
        <set name="WatchFlags" encodingType="uint8" description="Options of a watch">
            <choice name="previous" description="Each event with the pair as it was before the change">0</choice>
            <choice name="progressNotify" description="Push WatchProgressReply periodically while the watch is idle">1</choice>
            <choice name="noPut" description="Leave out puts">2</choice>
            <choice name="noDelete" description="Leave out deletions">3</choice>
            <choice name="requireLeader" description="End the watch when the member has been without a leader for long">4</choice>
        </set>
        <set name="EventFlags" encodingType="uint8" description="What kind of change">
            <choice name="deleted" description="The key was deleted; else it was put">0</choice>
            <choice name="previous" description="The pair as it was before follows as one KeyValue">1</choice>
            <choice name="entered" description="Selector watch: the key matches now and did not before">2</choice>
            <choice name="left" description="Selector watch: the key matched and no longer does; a put, or with `deleted` a deletion">3</choice>
        </set>
        <set name="ReplyFlags" encodingType="uint8" description="The flags of all replies">
            <choice name="partial" description="More frames follow for this correlationId">0</choice>
            <choice name="more" description="RangeReply: the limit left keys out. FollowReply: the cluster follows etcd. StatusReply on the peer port: the member is adding pods to its new cluster. ErrorReply: the member is overloaded">1</choice>
            <choice name="succeeded" description="TxnReply, and ErrorReply with previous: all comparisons held. ErrorReply with learner: the cluster follows etcd">2</choice>
            <choice name="previous" description="PutReply: the previous pair follows as one KeyValue. ErrorReply: a previous attempt has run the write, whose pairs have been compacted">3</choice>
            <choice name="notApplied" description="ErrorReply: had no effect and never will; safe to retry">4</choice>
            <choice name="learner" description="StatusReply: the member is a learner. ErrorReply: it is a read replica that is behind, or was declared lost; use another member">5</choice>
            <choice name="applied" description="ErrorReply: was applied once; only its reply is lost">6</choice>
            <choice name="outline" description="Between members only: the frame is the reply's outline; see ReplyOutline">7</choice>
        </set>
    </types>

    <!-- Handshake -->

    <sbe:message name="ClientHello" id="1" semanticType="HANDSHAKE" description="First message of a client, after the preface">
        <field name="wireVersion" id="1" type="uint16" description="Highest version of this schema the client supports"/>
        <field name="frameLengthMax" id="2" type="uint32" description="Bytes: longest frame the client accepts"/>
        <data name="clientName" id="3" type="varText" description="Product and version, for logs: stele-java/0.1"/>
        <data name="credentials" id="4" type="varBytes" description="Authentication token; empty: none"/>
    </sbe:message>
    <sbe:message name="ServerHello" id="2" semanticType="HANDSHAKE" description="The server accepts the connection">
        <field name="wireVersion" id="1" type="uint16" description="Version of this schema that both sides use"/>
        <field name="clusterId" id="2" type="uint64" description="Cluster that the member belongs to"/>
        <field name="memberId" id="3" type="uint64" description="Member that answers"/>
        <field name="frameLengthMax" id="4" type="uint32" description="Bytes: longest frame the server accepts"/>
        <field name="inFlightMax" id="5" type="uint32" description="Unanswered requests on one connection before the server stops reading it"/>
        <field name="idleTimeoutMs" id="6" type="uint32" description="ms of silence after which the server disconnects; 0: never"/>
        <data name="serverVersion" id="7" type="varText" description="Version of the server: 0.1.0"/>
        <data name="memberName" id="8" type="varText" description="Configured name of the member"/>
    </sbe:message>
    <sbe:message name="Goodbye" id="3" semanticType="HANDSHAKE" description="Last message before the sender closes; either side">
        <field name="reason" id="1" type="GoodbyeReason" description="Kind of reason"/>
        <data name="text" id="2" type="varText" description="A one-line explanation"/>
    </sbe:message>
    <sbe:message name="SetCredentials" id="5" semanticType="HANDSHAKE" sinceVersion="2" description="Replaces the connection's token for the requests that follow; no reply">
        <data name="credentials" id="1" type="varBytes" description="Authentication token; empty: none"/>
    </sbe:message>
    <sbe:message name="SetTimeout" id="19" semanticType="HANDSHAKE" sinceVersion="6" description="How long the callers of the requests that follow will wait; no reply">
        <field name="timeoutMs" id="1" type="uint32" description="0: without a limit"/>
        <field name="spentMs" id="2" type="uint32" description="How long they have waited for the cluster already. An overload concerns callers by the sum of the two, but at most by twice timeoutMs"/>
        <field name="intervalMs" id="3" type="uint32" description="The time since the client sent the previous SetTimeout, or opened the connection"/>
    </sbe:message>
    <sbe:message name="Busy" id="103" semanticType="HANDSHAKE" sinceVersion="6" description="The server has paused reading this connection, but is finishing writes; no reply"/>
    <sbe:message name="TraceContext" id="8" semanticType="HANDSHAKE" sinceVersion="3" description="The caller's span, as in W3C's traceparent; last message of a request frame">
        <field name="traceIdHigh" id="1" type="int64" description="The first 16 hexadecimal digits of the trace ID"/>
        <field name="traceIdLow" id="2" type="int64" description="The other 16; if all 32 are 0, the message is ignored"/>
        <field name="spanId" id="3" type="int64" description="The caller's span; if 0, the message is ignored"/>
        <field name="sampled" id="4" type="uint8" description="1: the caller records this trace"/>
    </sbe:message>
    <sbe:message name="PingRequest" id="4" semanticType="REQUEST" description="Checks that the connection is alive; answered by the network layer">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client"/>
    </sbe:message>

    <sbe:message name="ProbeRequest" id="9" semanticType="REQUEST" sinceVersion="4" description="Asks for the member's term and commit index; answered by the network layer">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client"/>
    </sbe:message>
    <sbe:message name="OpenSessionRequest" id="6" semanticType="REQUEST" description="Opens a session for exactly-once writes">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="nonce" id="2" type="int64" description="A random number"/>
    </sbe:message>
    <sbe:message name="CloseSessionRequest" id="7" semanticType="REQUEST" description="Closes a session">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="closedSessionId" id="2" type="int64" description="Session"/>
    </sbe:message>

    <!-- Requests -->

    <sbe:message name="PutRequest" id="10" semanticType="OPERATION" description="Sets a key's value">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="Exactly-once session; 0: none"/>
        <field name="sequence" id="3" type="int64" description="Number of the write within its session; 0: none"/>
        <field name="lease" id="4" type="int64" description="Lease to attach the key to; 0: detach"/>
        <field name="flags" id="5" type="PutFlags" description="Options"/>
        <data name="key" id="6" type="varBytes" description="Key; must not be empty"/>
        <data name="value" id="7" type="varBytes" description="Value; may be empty"/>
    </sbe:message>
    <sbe:message name="RangeRequest" id="11" semanticType="OPERATION" description="Reads a key or a range of keys">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the replies"/>
        <field name="revision" id="2" type="int64" description="Revision to read at; 0 or less: the newest"/>
        <field name="pairLimit" id="3" type="int64" description="Pairs at most; 0 or less: no limit"/>
        <field name="minModRevision" id="4" type="int64" description="Leave out pairs modified before; 0: off"/>
        <field name="maxModRevision" id="5" type="int64" description="Leave out pairs modified after; 0: off"/>
        <field name="minCreateRevision" id="6" type="int64" description="Leave out pairs created before; 0: off"/>
        <field name="maxCreateRevision" id="7" type="int64" description="Leave out pairs created after; 0: off"/>
        <field name="sortOrder" id="8" type="SortOrder" description="Direction"/>
        <field name="sortTarget" id="9" type="SortTarget" description="Field to sort by"/>
        <field name="flags" id="10" type="RangeFlags" description="Options"/>
        <data name="key" id="11" type="varBytes" description="First key; must not be empty"/>
        <data name="rangeEnd" id="12" type="varBytes" description="Exclusive end; empty: the single key; one zero byte: no end"/>
    </sbe:message>
    <sbe:message name="DeleteRangeRequest" id="12" semanticType="OPERATION" description="Deletes a key or a range of keys">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="Exactly-once session; 0: none"/>
        <field name="sequence" id="3" type="int64" description="Number of the write within its session; 0: none"/>
        <field name="flags" id="4" type="DeleteRangeFlags" description="Options"/>
        <data name="key" id="5" type="varBytes" description="First key; must not be empty"/>
        <data name="rangeEnd" id="6" type="varBytes" description="As in RangeRequest"/>
    </sbe:message>
    <sbe:message name="TxnRequest" id="13" semanticType="OPERATION" description="Executes one of two lists of operations, atomically; its parts follow">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="Exactly-once session; 0: none"/>
        <field name="sequence" id="3" type="int64" description="Number of the write within its session; 0: none"/>
        <field name="compareCount" id="4" type="uint32" description="Compare messages that follow; all must hold; none: true"/>
        <field name="successCount" id="5" type="uint32" description="Operations that follow, done when all comparisons hold"/>
        <field name="failureCount" id="6" type="uint32" description="Operations that follow, done otherwise"/>
        <field name="flags" id="7" type="TxnFlags" description="Options"/>
    </sbe:message>
    <sbe:message name="Compare" id="14" semanticType="COMPARE" description="One comparison of a transaction">
        <field name="number" id="1" type="int64" description="Right side for VERSION, CREATE, MOD and LEASE"/>
        <field name="result" id="2" type="CompareResult" description="Relation that must hold: stored (result) given"/>
        <field name="target" id="3" type="CompareTarget" description="Field of the stored pair"/>
        <data name="key" id="4" type="varBytes" description="Key; must not be empty"/>
        <data name="rangeEnd" id="5" type="varBytes" description="As in RangeRequest: must hold for every key in it"/>
        <data name="value" id="6" type="varBytes" description="Right side for VALUE"/>
    </sbe:message>
    <sbe:message name="CompactRequest" id="15" semanticType="REQUEST" description="Discards the history before a revision">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="Exactly-once session; 0: none"/>
        <field name="sequence" id="3" type="int64" description="Number of the write within its session; 0: none"/>
        <field name="revision" id="4" type="int64" description="Oldest revision that stays readable"/>
        <field name="flags" id="5" type="CompactFlags" description="Options"/>
    </sbe:message>
    <sbe:message name="StatusRequest" id="16" semanticType="REQUEST" description="Requests a member's status; answered without a quorum">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
    </sbe:message>
    <sbe:message name="CancelRequest" id="17" semanticType="ONE_WAY" description="Stops a range in progress; has no reply of its own">
        <field name="correlationId" id="1" type="int64" description="The request to stop"/>
    </sbe:message>
    <sbe:message name="NoOperation" id="18" semanticType="OPERATION" description="An empty operation of a transaction, which is refused as in etcd">
        <field name="correlationId" id="1" type="int64" description="0"/>
    </sbe:message>
    <sbe:message name="LeaseGrantRequest" id="20" semanticType="REQUEST" description="Creates a lease">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="Exactly-once session; 0: none"/>
        <field name="sequence" id="3" type="int64" description="Number of the write within its session; 0: none"/>
        <field name="leaseId" id="4" type="int64" description="Requested ID; 0: the server picks one"/>
        <field name="ttl" id="5" type="int64" description="Seconds to live"/>
    </sbe:message>
    <sbe:message name="LeaseRevokeRequest" id="21" semanticType="REQUEST" description="Ends a lease and deletes its keys">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="Exactly-once session; 0: none"/>
        <field name="sequence" id="3" type="int64" description="Number of the write within its session; 0: none"/>
        <field name="leaseId" id="4" type="int64" description="Lease"/>
    </sbe:message>
    <sbe:message name="LeaseTimeToLiveRequest" id="22" semanticType="REQUEST" description="Requests a lease's remaining TTL">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="leaseId" id="2" type="int64" description="Lease"/>
        <field name="flags" id="3" type="LeaseFlags" description="Options"/>
    </sbe:message>
    <sbe:message name="LeaseLeasesRequest" id="23" semanticType="REQUEST" description="Lists all leases">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
    </sbe:message>
    <sbe:message name="LeaseKeepAliveRequest" id="24" semanticType="REQUEST" description="Renews a lease">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="leaseId" id="2" type="int64" description="Lease"/>
    </sbe:message>

    <!-- Entries that only members propose; from a client they are unknown messages -->

    <sbe:message name="FeatureLevelRequest" id="28" semanticType="INTERNAL" sinceVersion="2" description="Raises the cluster's feature level; never lowers it">
        <field name="correlationId" id="1" type="int64" description="0"/>
        <field name="level" id="2" type="uint16" description="Level that every member supports"/>
    </sbe:message>
    <sbe:message name="StopQueueRequest" id="43" semanticType="INTERNAL" sinceVersion="3" description="From feature level 4: changes the queue of members that want to stop">
        <field name="correlationId" id="1" type="int64" description="0"/>
        <field name="memberId" id="2" type="int64" description="Member"/>
        <field name="requestId" id="3" type="int64" description="Differs for each of its requests to stop"/>
        <field name="joins" id="4" type="uint8" description="1: appends the entry; 0: removes it"/>
    </sbe:message>
    <sbe:message name="DiskSizeRequest" id="48" semanticType="INTERNAL" sinceVersion="6" description="From feature level 8: records the disk space of a member, from which the budget of the history follows">
        <field name="correlationId" id="1" type="int64" description="0"/>
        <field name="memberId" id="2" type="int64" description="Member"/>
        <field name="diskBytes" id="3" type="int64" description="Its page file and the free space beside it"/>
    </sbe:message>
    <sbe:message name="RevisionJumpRequest" id="45" semanticType="INTERNAL" sinceVersion="4" description="From feature level 5: writes may have been lost here. Raises the revision, compacts at it, and ends all simple tokens">
        <field name="correlationId" id="1" type="int64" description="0"/>
        <field name="amount" id="2" type="int64" description="Added to the revision; positive"/>
    </sbe:message>
    <sbe:message name="SessionExpireRequest" id="46" semanticType="INTERNAL" sinceVersion="5" description="From feature level 6: closes the idle sessions in a range of IDs, which compare as unsigned numbers">
        <field name="correlationId" id="1" type="int64" description="0"/>
        <field name="firstId" id="2" type="int64" description="First session ID of the range"/>
        <field name="lastId" id="3" type="int64" description="Last session ID of the range"/>
        <field name="usedIndexMax" id="4" type="int64" description="A session is idle if no entry after this log index has opened it or written in it"/>
    </sbe:message>
    <sbe:message name="TokenRequest" id="29" semanticType="INTERNAL" sinceVersion="2" description="Changes the replicated table of simple tokens">
        <field name="correlationId" id="1" type="int64" description="Chosen by the proposing member"/>
        <field name="logIndex" id="2" type="int64" description="RENEW, EXPIRE, REVOKE: see TokenAction"/>
        <field name="authRevision" id="3" type="int64" description="ISSUE: auth revision at which the password was checked"/>
        <field name="action" id="4" type="TokenAction" description="What to do"/>
        <data name="name" id="5" type="varBytes" description="ISSUE: user"/>
        <data name="tokenHash" id="6" type="varBytes" description="ISSUE: SHA-256 of the secret part of the token"/>
    </sbe:message>
    <sbe:message name="LeaseExpireRequest" id="26" semanticType="INTERNAL" description="Revokes an expired lease">
        <field name="correlationId" id="1" type="int64" description="0"/>
        <field name="sessionId" id="2" type="int64" description="0"/>
        <field name="sequence" id="3" type="int64" description="0"/>
        <field name="term" id="4" type="int64" description="The proposing leader's term; the entry has no effect in another"/>
        <field name="leaseId" id="5" type="int64" description="Lease"/>
        <field name="epoch" id="6" type="int64" description="Log index of the lease's last entry; no effect after a later one"/>
    </sbe:message>
    <sbe:message name="LeaseCheckpointRequest" id="27" semanticType="INTERNAL" description="Records the remaining TTL of leases, for a later leader">
        <field name="correlationId" id="1" type="int64" description="0"/>
        <field name="sessionId" id="2" type="int64" description="0"/>
        <field name="sequence" id="3" type="int64" description="0"/>
        <field name="term" id="4" type="int64" description="The proposing leader's term; the entry has no effect in another"/>
        <data name="leases" id="5" type="varBytes" description="For each: lease id, log index of its grant, seconds left (0: the full TTL); int64"/>
    </sbe:message>

    <sbe:message name="MemberListRequest" id="30" semanticType="REQUEST" description="Lists the members">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="linearizable" id="2" type="uint8" description="1: linearizable; 0: from this member's state"/>
    </sbe:message>
    <sbe:message name="MemberChangeRequest" id="31" semanticType="REQUEST" description="Changes the membership">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="memberId" id="2" type="int64" description="Member; 0 when it is to be added"/>
        <field name="operation" id="3" type="MemberOperation" description="What to do"/>
        <data name="name" id="4" type="varText" description="PUBLISH: name"/>
        <data name="peerUrls" id="5" type="varText" description="Additions, UPDATE, REPLACE: comma-separated"/>
        <data name="clientUrls" id="6" type="varText" description="PUBLISH, REPLACE: comma-separated"/>
    </sbe:message>
    <sbe:message name="MoveLeaderRequest" id="32" semanticType="REQUEST" description="Requests a leadership transfer">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="targetId" id="2" type="int64" description="The new leader"/>
    </sbe:message>
    <sbe:message name="AlarmRequest" id="33" semanticType="REQUEST" description="Lists, raises or disarms alarms, which are replicated">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="0"/>
        <field name="sequence" id="3" type="int64" description="0"/>
        <field name="memberId" id="4" type="int64" description="Member that it is about; 0: none in particular"/>
        <field name="action" id="5" type="AlarmAction" description="What to do"/>
        <field name="alarm" id="6" type="uint8" description="1 NOSPACE, 2 CORRUPT; when listing, 0: all"/>
        <field name="cause" id="7" type="uint8" description="0: only an operator disarms it; 1: the leader disarms it when a majority of the members agrees"/>
    </sbe:message>
    <sbe:message name="SnapshotRequest" id="34" semanticType="REQUEST" description="Requests a snapshot file of the member's state; CancelRequest stops it">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the replies"/>
    </sbe:message>
    <sbe:message name="DefragmentRequest" id="36" semanticType="REQUEST" description="Has no effect, because space is reclaimed continuously">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
    </sbe:message>
    <sbe:message name="DowngradeRequest" id="37" semanticType="REQUEST" description="etcd's downgrade request">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="0"/>
        <field name="sequence" id="3" type="int64" description="0"/>
        <field name="action" id="4" type="DowngradeAction" description="What to do"/>
        <data name="targetVersion" id="5" type="varText" description="VALIDATE, ENABLE: major.minor, with or without a patch"/>
    </sbe:message>
    <sbe:message name="HashKvRequest" id="38" semanticType="REQUEST" description="Asks the member for a checksum of its history; CancelRequest stops it">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="atRevision" id="2" type="int64" description="Last revision to include; 0: the newest"/>
    </sbe:message>
    <sbe:message name="MetricsRequest" id="35" semanticType="REQUEST" description="Requests the member's metrics">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
    </sbe:message>
    <sbe:message name="DiagnosticsRequest" id="39" semanticType="REQUEST" sinceVersion="2" description="Asks for the data of the status page; needs root">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
    </sbe:message>
    <sbe:message name="LineageRequest" id="44" semanticType="REQUEST" sinceVersion="4" description="Peer port only: a member asks which timeline runs at this address. The block may continue with a uint16 length and the sender's peer URL">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="clusterId" id="2" type="int64" description="The sender's"/>
        <field name="memberId" id="3" type="int64" description="The sender's"/>
        <field name="originId" id="4" type="int64" description="ID of the sender's timeline"/>
        <field name="originStatus" id="5" type="int32" description="Its status"/>
    </sbe:message>
    <sbe:message name="WatchCreateRequest" id="40" semanticType="REQUEST" description="Creates a watch">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="watchId" id="2" type="int64" description="Requested ID, unique on the connection; 0: the server counts from 0"/>
        <field name="startRevision" id="3" type="int64" description="First revision to deliver; 0: the next one"/>
        <field name="flags" id="4" type="WatchFlags" description="Options"/>
        <data name="key" id="5" type="varBytes" description="First key; empty: from the very first"/>
        <data name="rangeEnd" id="6" type="varBytes" description="As in RangeRequest"/>
    </sbe:message>
    <sbe:message name="WatchCancelRequest" id="41" semanticType="REQUEST" description="Ends a watch">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="watchId" id="2" type="int64" description="Watch"/>
    </sbe:message>
    <sbe:message name="WatchProgressRequest" id="42" semanticType="REQUEST" description="Asks up to which revision all events were delivered">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <data name="watchIds" id="2" type="varBytes" description="int64 each; empty: all watches of the connection"/>
    </sbe:message>

    <!-- Users and roles. A change never carries a password: the sender computes the bcrypt hash. -->

    <sbe:message name="AuthChangeRequest" id="60" semanticType="REQUEST" description="Changes users, roles and permissions">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client, unique among what is in flight"/>
        <field name="sessionId" id="2" type="int64" description="Session for exactly-once; 0: none"/>
        <field name="sequence" id="3" type="int64" description="Number within the session; 0: none"/>
        <field name="change" id="4" type="AuthChange" description="What to do"/>
        <field name="permission" id="5" type="PermissionType" description="For ROLE_GRANT"/>
        <field name="flags" id="6" type="AuthFlags" description="Options"/>
        <data name="name" id="7" type="varBytes" description="The user or role that changes"/>
        <data name="role" id="8" type="varBytes" description="The role that a user gets or loses"/>
        <data name="passwordHash" id="9" type="varBytes" description="bcrypt, with its salt and cost"/>
        <data name="key" id="10" type="varBytes" description="First key of a permission"/>
        <data name="rangeEnd" id="11" type="varBytes" description="As in RangeRequest"/>
    </sbe:message>
    <sbe:message name="AuthenticateRequest" id="62" semanticType="REQUEST" sinceVersion="2" description="Exchanges a password for a token; never forwarded or logged">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <data name="name" id="2" type="varText" description="User"/>
        <data name="password" id="3" type="varText" description="Password"/>
    </sbe:message>
    <sbe:message name="LogoutRequest" id="64" semanticType="REQUEST" sinceVersion="6" description="From feature level 8: revokes the connection's simple token on all members; AuthReply once that is committed. A JWT cannot be revoked">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
    </sbe:message>
    <sbe:message name="AccessCheckRequest" id="63" semanticType="REQUEST" sinceVersion="2" description="Tests a permission of the caller against the member's state; AuthReply if it is held or authentication is disabled">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="access" id="2" type="Access" description="Permission to test"/>
        <data name="key" id="3" type="varBytes" description="First key, for READ, WRITE and READWRITE"/>
        <data name="rangeEnd" id="4" type="varBytes" description="As in RangeRequest"/>
    </sbe:message>
    <sbe:message name="AuthReadRequest" id="61" semanticType="REQUEST" description="Reads users and roles, linearizably">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client, unique among what is in flight"/>
        <field name="question" id="2" type="AuthQuestion" description="What to read"/>
        <data name="name" id="3" type="varBytes" description="The user or role, for USER and ROLE"/>
    </sbe:message>

    <!-- Label indexes -->

    <sbe:message name="IndexCreateRequest" id="70" semanticType="REQUEST" sinceVersion="2" description="Creates a label index, which is then built in the background; needs root">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="Exactly-once session; 0: none"/>
        <field name="sequence" id="3" type="int64" description="Number of the write within its session; 0: none"/>
        <field name="format" id="4" type="LabelFormat" description="How labels are read"/>
        <data name="name" id="5" type="varText" description="1 to 63 letters, digits, dots, hyphens and underscores"/>
        <data name="prefix" id="6" type="varBytes" description="Keys to index; empty: all. It may not overlap another index's"/>
        <data name="labelsPointer" id="7" type="varText" description="JSON: RFC 6901 pointer, empty for the whole value; KUBERNETES: empty"/>
    </sbe:message>
    <sbe:message name="IndexDropRequest" id="71" semanticType="REQUEST" sinceVersion="2" description="Drops an index and ends its selector watches; needs root">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="Exactly-once session; 0: none"/>
        <field name="sequence" id="3" type="int64" description="Number of the write within its session; 0: none"/>
        <data name="name" id="4" type="varText" description="Index"/>
    </sbe:message>
    <sbe:message name="IndexListRequest" id="72" semanticType="REQUEST" sinceVersion="2" description="Lists the indexes with their progress, linearizably; needs root">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
    </sbe:message>
    <sbe:message name="SelectRequest" id="73" semanticType="REQUEST" sinceVersion="2" description="Reads the keys of a range whose labels match; answered by RangeReply, whose count is that of all matches">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="revision" id="2" type="int64" description="Revision to read at; 0 or less: the newest"/>
        <field name="pairLimit" id="3" type="int64" description="Pairs at most; 0 or less: no limit"/>
        <field name="flags" id="4" type="SelectFlags" description="Options"/>
        <data name="key" id="5" type="varBytes" description="First key; must not be empty"/>
        <data name="rangeEnd" id="6" type="varBytes" description="As in RangeRequest"/>
        <data name="selector" id="7" type="varText" description="Kubernetes label selector; empty: everything"/>
    </sbe:message>
    <sbe:message name="SelectWatchRequest" id="74" semanticType="REQUEST" sinceVersion="2" description="Watches the keys of a range whose labels match">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="watchId" id="2" type="int64" description="As in WatchCreateRequest"/>
        <field name="startRevision" id="3" type="int64" description="First revision to deliver; 0: the next one"/>
        <field name="flags" id="4" type="WatchFlags" description="Options; for noPut and noDelete, an event flagged `left` is a deletion"/>
        <data name="key" id="5" type="varBytes" description="First key; empty: from the very first"/>
        <data name="rangeEnd" id="6" type="varBytes" description="As in RangeRequest"/>
        <data name="selector" id="7" type="varText" description="Kubernetes label selector; empty: everything"/>
    </sbe:message>
    <sbe:message name="IndexBuildRequest" id="75" semanticType="INTERNAL" sinceVersion="2" description="Adds the next keys to the first index that is being built, if any">
        <field name="correlationId" id="1" type="int64" description="0"/>
        <field name="sessionId" id="2" type="int64" description="0"/>
        <field name="sequence" id="3" type="int64" description="0"/>
        <field name="entryLimit" id="4" type="int32" description="The slice ends with the key that reaches this many index entries"/>
        <field name="byteLimit" id="5" type="int32" description="Or this many bytes of keys and values"/>
    </sbe:message>
    <sbe:message name="IndexPurgeRequest" id="76" semanticType="INTERNAL" sinceVersion="2" description="Removes the next entries of the first dropped index, if any">
        <field name="correlationId" id="1" type="int64" description="0"/>
        <field name="entryLimit" id="2" type="int32" description="Entries at most"/>
    </sbe:message>
    <sbe:message name="FollowRequest" id="47" semanticType="REQUEST" sinceVersion="6" description="From feature level 7: copies a change from etcd. It has no effect on a cluster that does not follow etcd">
        <field name="correlationId" id="1" type="int64" description="Chosen by the client; comes back in the reply"/>
        <field name="sessionId" id="2" type="int64" description="0"/>
        <field name="sequence" id="3" type="int64" description="0"/>
        <field name="number" id="4" type="int64" description="See FollowAction"/>
        <field name="timeMs" id="5" type="int64" description="REPORT: milliseconds since 1970"/>
        <field name="part" id="6" type="int32" description="How many parts of these records were sent before"/>
        <field name="partial" id="7" type="uint8" description="1: more parts follow, and this one is only stored"/>
        <field name="action" id="8" type="FollowAction" description="What to do"/>
        <data name="records" id="9" type="varBytes" description="See io.stele.machine.follow.FollowRecords"/>
    </sbe:message>

    <!-- Parts of replies -->

    <sbe:message name="KeyValue" id="50" semanticType="REPLY_PART" description="One pair, as part of a reply">
        <field name="createRevision" id="1" type="int64" description="Revision of the key's creation"/>
        <field name="modRevision" id="2" type="int64" description="Revision of its last change"/>
        <field name="version" id="3" type="int64" description="Puts since its creation, which is the first"/>
        <field name="lease" id="4" type="int64" description="Lease attached; 0: none"/>
        <data name="key" id="5" type="varBytes" description="Key"/>
        <data name="value" id="6" type="varBytes" description="Value"/>
    </sbe:message>
    <sbe:message name="LeaseItem" id="51" semanticType="REPLY_PART" description="One lease of a LeaseLeasesReply">
        <field name="leaseId" id="1" type="int64" description="Lease"/>
    </sbe:message>
    <sbe:message name="MemberItem" id="53" semanticType="REPLY_PART" description="One member of a MemberListReply">
        <field name="memberId" id="1" type="int64" description="Member"/>
        <field name="learner" id="2" type="uint8" description="Not 0: it has no vote. 2: it is also a standby, a read replica that may become a voter"/>
        <field name="replica" id="6" type="uint8" sinceVersion="6" description="1: it is a learner that serves clients"/>
        <data name="name" id="3" type="varText" description="Empty: it has not started yet"/>
        <data name="peerUrls" id="4" type="varText" description="Comma-separated"/>
        <data name="clientUrls" id="5" type="varText" description="Comma-separated"/>
    </sbe:message>
    <sbe:message name="Timings" id="52" semanticType="REPLY_PART" description="A request's latency by stage; last message of its reply">
        <field name="queuedNs" id="1" type="int64" description="ns from received to dequeued by the node"/>
        <field name="durableNs" id="2" type="int64" description="ns from dequeued to committed (reads: to confirmed)"/>
        <field name="appliedNs" id="3" type="int64" description="ns from committed to executed"/>
        <field name="repliedNs" id="4" type="int64" description="ns from executed to handed to the network"/>
    </sbe:message>
    <sbe:message name="IndexItem" id="55" semanticType="REPLY_PART" sinceVersion="2" description="One index of an IndexReply">
        <field name="keyCount" id="1" type="int64" description="Keys under the prefix"/>
        <field name="indexedCount" id="2" type="int64" description="Those that are indexed; equal to keyCount when READY"/>
        <field name="unparsableCount" id="3" type="int64" description="Indexed keys whose value cannot be parsed"/>
        <field name="readyRevision" id="4" type="int64" description="Queries from this revision on use the index; 0 while BUILDING"/>
        <field name="format" id="5" type="LabelFormat" description="How labels are read"/>
        <field name="state" id="6" type="IndexState" description="Whether it is built"/>
        <data name="name" id="7" type="varText" description="Name"/>
        <data name="prefix" id="8" type="varBytes" description="Prefix"/>
        <data name="labelsPointer" id="9" type="varText" description="As in IndexCreateRequest"/>
    </sbe:message>
    <sbe:message name="AlarmItem" id="54" semanticType="REPLY_PART" description="One alarm of an AlarmReply">
        <field name="memberId" id="1" type="int64" description="Member that it is about"/>
        <field name="alarm" id="2" type="uint8" description="1 NOSPACE, 2 CORRUPT"/>
        <field name="cause" id="3" type="uint8" description="As in AlarmRequest"/>
    </sbe:message>

    <!-- Replies: id = request's id + 100 -->

    <sbe:message name="PingReply" id="104" semanticType="REPLY" description="The connection is alive">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="0"/>
        <field name="raftTerm" id="3" type="int64" description="0"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
    </sbe:message>
    <sbe:message name="ProbeReply" id="109" semanticType="REPLY" sinceVersion="4" description="The member's Raft state at one moment after the request arrived">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <field name="memberId" id="5" type="int64" description="Member that replies"/>
        <field name="origin" id="6" type="int64" description="ID of its timeline; 0 for the legacy timeline ID"/>
        <field name="commitIndex" id="7" type="int64" description="Its commit index"/>
        <field name="confirms" id="8" type="uint8" description="1: its term and its commit index count; 0: it may be rolled back, or does not serve"/>
        <data name="voters" id="9" type="varBytes" description="An int64 for each voter, from a leader that has committed in its term, outside a joint configuration; else empty"/>
    </sbe:message>
    <sbe:message name="OpenSessionReply" id="106" semanticType="REPLY" description="The session is open">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <field name="sessionId" id="5" type="int64" description="Session"/>
        <field name="slotCount" id="6" type="int32" description="Writes that may be in flight at once"/>
    </sbe:message>
    <sbe:message name="CloseSessionReply" id="107" semanticType="REPLY" description="The session is closed">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
    </sbe:message>
    <sbe:message name="PutReply" id="110" semanticType="REPLY" description="The key is set; KeyValue follows when `previous` is flagged">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Revision of this change"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="previous"/>
    </sbe:message>
    <sbe:message name="RangeReply" id="111" semanticType="REPLY" description="A chunk of a range's result; kvCount KeyValue messages follow">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision when the range was read"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial, more"/>
        <field name="kvCount" id="5" type="uint32" description="KeyValue messages that follow in this frame (in a transaction: in all)"/>
        <field name="count" id="6" type="int64" description="Last chunk: keys in the range, whatever limit and filters left out"/>
    </sbe:message>
    <sbe:message name="DeleteRangeReply" id="112" semanticType="REPLY" description="The keys are gone; kvCount KeyValue messages follow">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Revision of this change; the current one if nothing was deleted"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial"/>
        <field name="kvCount" id="5" type="uint32" description="Pairs deleted that follow, when asked for"/>
        <field name="deleted" id="6" type="int64" description="Keys deleted"/>
    </sbe:message>
    <sbe:message name="TxnReply" id="113" semanticType="REPLY" description="Outcome of a transaction; replyCount replies follow, each with its parts">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Revision of this change; the current one if nothing changed"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="succeeded, partial"/>
        <field name="replyCount" id="5" type="uint32" description="Replies that follow, one for each operation done"/>
    </sbe:message>
    <sbe:message name="CompactReply" id="115" semanticType="REPLY" description="The compaction was accepted (physical: is done)">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
    </sbe:message>
    <sbe:message name="StatusReply" id="116" semanticType="REPLY" description="State of a member">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term"/>
        <field name="flags" id="4" type="ReplyFlags" description="learner, more"/>
        <field name="leaderId" id="5" type="uint64" description="Member that leads; 0: none known"/>
        <field name="raftIndex" id="6" type="int64" description="Last log index committed"/>
        <field name="raftAppliedIndex" id="7" type="int64" description="Last log index executed"/>
        <field name="dbLength" id="8" type="int64" description="Bytes of the page file"/>
        <field name="dbLengthInUse" id="9" type="int64" description="Bytes of it that hold data"/>
        <field name="dbQuota" id="10" type="int64" description="Bytes allowed by the quota, or else by the disk"/>
        <field name="compactRevision" id="11" type="int64" description="Oldest revision that is readable"/>
        <field name="keyCount" id="12" type="int64" description="Live keys"/>
        <field name="downgradeMajor" id="16" type="uint8" description="Major version of a downgrade's target; 0: none"/>
        <field name="downgradeMinor" id="17" type="uint8" description="Its minor version"/>
        <field name="memberFeatureLevel" id="18" type="uint16" sinceVersion="2" description="Highest feature level of this member"/>
        <field name="clusterFeatureLevel" id="19" type="uint16" sinceVersion="2" description="Feature level of the cluster"/>
        <field name="durableTerm" id="20" type="int64" sinceVersion="4" description="Term of the last entry on the member's disk"/>
        <field name="durableIndex" id="21" type="int64" sinceVersion="4" description="Log index of that entry"/>
        <field name="fenced" id="22" type="uint8" sinceVersion="4" description="1: the member's state is damaged or has diverged"/>
        <field name="originId" id="23" type="int64" sinceVersion="4" description="ID of the timeline to which that entry belongs"/>
        <field name="originStatus" id="24" type="uint8" sinceVersion="4" description="0: legacy; 1: provisional; 2: settled"/>
        <field name="noSpace" id="25" type="uint8" sinceVersion="5" description="1: the NOSPACE alarm is raised, or the member's disk is nearly full"/>
        <field name="corrupt" id="26" type="uint8" sinceVersion="5" description="1: the CORRUPT alarm is raised, the member is fenced, or no majority agrees"/>
        <field name="problem" id="27" type="MemberProblem" sinceVersion="5" description="Why writes through this member fail"/>
        <field name="problemLine" id="28" type="uint16" sinceVersion="5" description="The line of errors, from 1, that describes the problem; 0: none"/>
        <field name="lostWritesLine" id="29" type="uint16" sinceVersion="5" description="The line that says why the cluster waits for lost writes; 0: it does not"/>
        <field name="replica" id="30" type="uint8" sinceVersion="6" description="1: the member is a learner that serves clients"/>
        <data name="serverVersion" id="13" type="varText" description="Version of the server"/>
        <data name="storageVersion" id="14" type="varText" description="Version of the data directory's layout"/>
        <data name="errors" id="15" type="varText" description="Alarms and other problems, one line each"/>
    </sbe:message>
    <sbe:message name="LeaseGrantReply" id="120" semanticType="REPLY" description="The lease exists">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <field name="leaseId" id="5" type="int64" description="Lease"/>
        <field name="ttl" id="6" type="int64" description="Seconds to live, as raised to the minimum"/>
    </sbe:message>
    <sbe:message name="LeaseRevokeReply" id="121" semanticType="REPLY" description="The lease and its keys are gone">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
    </sbe:message>
    <sbe:message name="LeaseTimeToLiveReply" id="122" semanticType="REPLY" description="Time left; kvCount KeyValue messages follow, their keys only">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial"/>
        <field name="kvCount" id="5" type="uint32" description="Keys attached that follow, when asked for"/>
        <field name="leaseId" id="6" type="int64" description="Lease"/>
        <field name="ttl" id="7" type="int64" description="Seconds left; -1: no such lease"/>
        <field name="grantedTtl" id="8" type="int64" description="Seconds granted; 0: no such lease"/>
    </sbe:message>
    <sbe:message name="LeaseLeasesReply" id="123" semanticType="REPLY" description="All leases; leaseCount LeaseItem messages follow">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial"/>
        <field name="leaseCount" id="5" type="uint32" description="Leases that follow"/>
    </sbe:message>
    <sbe:message name="LeaseKeepAliveReply" id="124" semanticType="REPLY" description="The lease was renewed">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <field name="leaseId" id="5" type="int64" description="Lease"/>
        <field name="ttl" id="6" type="int64" description="Seconds to live; 0: no such lease"/>
    </sbe:message>
    <sbe:message name="MemberListReply" id="130" semanticType="REPLY" description="The member list, also after a change; memberCount MemberItem messages follow">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="0"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial"/>
        <field name="memberCount" id="5" type="uint32" description="Members that follow"/>
        <field name="memberId" id="6" type="int64" description="The member that was changed; 0: none"/>
        <field name="leaderId" id="7" type="int64" description="The member that leads, as far as this one knows; 0: none"/>
    </sbe:message>
    <sbe:message name="MoveLeaderReply" id="132" semanticType="REPLY" description="The other member leads now">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
    </sbe:message>
    <sbe:message name="AlarmReply" id="133" semanticType="REPLY" description="The requested alarms, or the one that was raised or disarmed; alarmCount AlarmItem messages follow">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial"/>
        <field name="alarmCount" id="5" type="uint32" description="Alarms that follow"/>
    </sbe:message>
    <sbe:message name="SnapshotReply" id="134" semanticType="REPLY" description="A piece of the snapshot's file, which io.stele.protocol.snapshot describes">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial, but for the last piece"/>
        <field name="remainingBytes" id="5" type="int64" description="Bytes still to come, estimated; 0 with the last piece"/>
        <data name="data" id="6" type="varBytes" description="Piece"/>
    </sbe:message>
    <sbe:message name="DefragmentReply" id="136" semanticType="REPLY" description="Acknowledges a DefragmentRequest">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
    </sbe:message>
    <sbe:message name="DowngradeReply" id="137" semanticType="REPLY" description="The downgrade request has succeeded">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <data name="clusterVersion" id="5" type="varText" description="The cluster's etcd API version"/>
    </sbe:message>
    <sbe:message name="HashKvReply" id="138" semanticType="REPLY" description="The checksum: equal on members with the same history and compactRevision">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <field name="hash" id="5" type="uint32" description="Of all versions up to hashRevision that compaction has left"/>
        <field name="compactRevision" id="6" type="int64" description="Revision up to which history is compacted; -1: never was"/>
        <field name="hashRevision" id="7" type="int64" description="Last revision to include"/>
    </sbe:message>
    <sbe:message name="MetricsReply" id="135" semanticType="REPLY" description="The member's metrics">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <data name="page" id="5" type="varText" description="In the text form of Prometheus, version 0.0.4"/>
    </sbe:message>
    <sbe:message name="DiagnosticsReply" id="139" semanticType="REPLY" sinceVersion="2" description="Data of the status page">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <data name="json" id="5" type="varText" description="One JSON object"/>
    </sbe:message>
    <sbe:message name="LineageReply" id="145" semanticType="REPLY" sinceVersion="4" description="The member's timeline, and those that it supersedes">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="0"/>
        <field name="raftTerm" id="3" type="int64" description="0"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <data name="report" id="5" type="varBytes" description="See TimelineReportDescriptor"/>
    </sbe:message>
    <sbe:message name="FollowReply" id="147" semanticType="REPLY" sinceVersion="6" description="The state after a FollowRequest">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="more: the cluster follows etcd"/>
        <field name="compactRevision" id="5" type="int64" description="Oldest revision that is readable; -1: never compacted"/>
        <field name="accessNumber" id="6" type="int64" description="Twice the auth revision, plus 1 if authentication is enabled"/>
    </sbe:message>
    <sbe:message name="WatchCreatedReply" id="140" semanticType="REPLY" description="The watch exists">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision of the member: without a startRevision, events begin after it"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <field name="watchId" id="5" type="int64" description="Watch"/>
    </sbe:message>
    <sbe:message name="WatchCanceledReply" id="141" semanticType="REPLY" description="The watch has ended, or was refused">
        <field name="correlationId" id="1" type="int64" description="The request's; 0: pushed"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial when pushed"/>
        <field name="watchId" id="5" type="int64" description="Watch; -1: it was refused"/>
        <field name="compactRevision" id="6" type="int64" description="Above 0: events before it are compacted; watch from it on"/>
        <field name="cause" id="8" type="WatchCancelCause" sinceVersion="5" description="The code for a reason of Stele's own"/>
        <data name="reason" id="7" type="varText" description="One line, with etcd's text if it has one; empty: cancelled by the client, or compacted"/>
    </sbe:message>
    <sbe:message name="WatchProgressReply" id="142" semanticType="REPLY" description="Events up to this revision were delivered, or are not for these watches">
        <field name="correlationId" id="1" type="int64" description="The request's; 0: pushed"/>
        <field name="revision" id="2" type="int64" description="No event up to it is still to come"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial when pushed"/>
        <field name="watchId" id="5" type="int64" description="Watch; -1: all that the request named"/>
        <field name="synced" id="6" type="uint8" description="1: they are up to date, and past the start revisions they asked for"/>
    </sbe:message>
    <sbe:message name="WatchEvents" id="143" semanticType="REPLY" description="Pushed: events for one or more watches; eventCount WatchEvent messages follow">
        <field name="correlationId" id="1" type="int64" description="0"/>
        <field name="revision" id="2" type="int64" description="Revision of the last event"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that sends"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial"/>
        <field name="eventCount" id="5" type="uint32" description="Events that follow; 0: only ends a fragmented revision"/>
        <field name="fragment" id="6" type="uint8" description="1: more events of the last revision follow for these watches"/>
        <data name="watchIds" id="7" type="varBytes" description="int64 each: the watches that these events are for"/>
    </sbe:message>
    <sbe:message name="WatchEvent" id="144" semanticType="REPLY_PART" description="One change, as part of WatchEvents">
        <field name="createRevision" id="1" type="int64" description="Revision of the key's creation; 0 for a deletion"/>
        <field name="modRevision" id="2" type="int64" description="Revision of this change"/>
        <field name="version" id="3" type="int64" description="Puts since the creation; 0 for a deletion"/>
        <field name="lease" id="4" type="int64" description="Lease attached; 0: none"/>
        <field name="flags" id="5" type="EventFlags" description="Kind; whether a KeyValue follows"/>
        <data name="key" id="6" type="varBytes" description="Key"/>
        <data name="value" id="7" type="varBytes" description="Value; empty for a deletion"/>
    </sbe:message>
    <sbe:message name="AuthReply" id="160" semanticType="REPLY" description="The result of an auth change or read; itemCount AuthName or AuthPermission messages follow">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial"/>
        <field name="authRevision" id="5" type="int64" description="Counts the changes of users and roles, from 1"/>
        <field name="enabled" id="6" type="uint8" description="1: authentication is enabled"/>
        <field name="itemCount" id="7" type="uint32" description="Messages that follow"/>
    </sbe:message>
    <sbe:message name="AuthName" id="161" semanticType="REPLY_PART" description="A user or a role, as part of AuthReply">
        <data name="name" id="1" type="varBytes" description="Its name"/>
    </sbe:message>
    <sbe:message name="AuthPermission" id="162" semanticType="REPLY_PART" description="A role's permission, as part of AuthReply">
        <field name="permission" id="1" type="PermissionType" description="The access"/>
        <data name="key" id="2" type="varBytes" description="First key"/>
        <data name="rangeEnd" id="3" type="varBytes" description="As in RangeRequest"/>
    </sbe:message>
    <sbe:message name="AuthenticateReply" id="163" semanticType="REPLY" sinceVersion="2" description="The password is correct">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="None"/>
        <data name="token" id="5" type="varText" description="For ClientHello.credentials and SetCredentials"/>
    </sbe:message>
    <sbe:message name="IndexReply" id="170" semanticType="REPLY" sinceVersion="2" description="The index that was created or dropped, or all; indexCount IndexItem messages follow">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial"/>
        <field name="indexCount" id="5" type="uint32" description="Indexes that follow"/>
    </sbe:message>
    <sbe:message name="Continuation" id="198" semanticType="REPLY" description="Further parts of a long reply follow">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="0"/>
        <field name="raftTerm" id="3" type="int64" description="0"/>
        <field name="flags" id="4" type="ReplyFlags" description="partial"/>
    </sbe:message>
    <sbe:message name="ErrorReply" id="199" semanticType="REPLY" description="The request failed">
        <field name="correlationId" id="1" type="int64" description="The request's"/>
        <field name="revision" id="2" type="int64" description="Newest revision"/>
        <field name="raftTerm" id="3" type="int64" description="Raft term of the member that replies"/>
        <field name="flags" id="4" type="ReplyFlags" description="notApplied"/>
        <field name="code" id="5" type="ErrorCode" description="Kind of failure"/>
        <data name="text" id="6" type="varText" description="One line, with etcd's exact text if it has one"/>
    </sbe:message>
</sbe:messageSchema>
