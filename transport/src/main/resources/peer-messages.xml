<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Stele's peer protocol, version 9. This file is its specification.

  BYTES. Over Aeron, all integers little endian. The frame header (checksum, cluster, sender, receiver, boot ID) is
  drawn in PeerFrameDescriptor; a frame holds one message of this schema, and for an append its entries after it:

      +==================+==============+===========+===========+===
      | header (48 bytes)| RaftAppend   | LogEntry  | LogEntry  | …     each: 8 byte messageHeader, block, variable parts
      +==================+==============+===========+===========+===

  Frames may be lost or late, so every wait for one has a timeout or a retry.

  RAFT. The fields are those of consensus.Message, which describes them. An int8 is 0 or 1.
      leader                                        follower
        | RaftAppend{entryCount=n} LogEntry * n          ====> |    bulk stream
        | <====                                RaftAppendReply |    urgent stream, once the entries are durable
        | RaftHeartbeat{round}                           ====> |    urgent stream
        | <====                      RaftHeartbeatReply{round} |

  FORWARDING. A follower sends a client's request to the leader unchanged, and the reply comes back
  unchanged, in as many frames as it has:
      follower                                      leader
        | ForwardedRequest{requestId} frame              ====> |
        | <==== ForwardedReply{requestId, piece=0, partial=1} frame |
        | <==== ForwardedReply{requestId, piece=1, partial=0} frame |
        | <====      ForwardedReply{requestId, outcome=…}       |   no effect: the request itself comes back, for the next leader
  Either may be duplicated: the leader remembers which requests it has accepted from the sender's process, and the sender
  which piece comes next. When one is lost, the sender reports an unknown outcome.

  A SNAPSHOT updates a member that needs entries which the leader's log no longer has. Its chunks are the entries of
  the leader's trees as of one log index, in order, followed by the state machine's metadata:
      leader                                        follower
        | SnapshotChunk{transferId, sequence=0}        ====> |    a new transfer id ends the previous transfer
        | SnapshotChunk{transferId, sequence=1}        ====> |    within a window of unacknowledged chunks
        | <====  SnapshotAck{transferId, sequence=1}         |    the next chunk needed; also requests a lost one
        | SnapshotChunk{sequence=n, last}  metadata    ====> |
        | <====  SnapshotAck{outcome=1}                      |    installed, durably

  THE STATE'S DIGEST is compared at equal log indexes, with the heartbeats while entries are applied. A member that differs
  from a majority is told so, verifies that, stops serving and requests a snapshot:
      leader                                        member
        | LeaderDigest{logIndex, digest}             ====> |
        | <====            DigestReply{logIndex, digest}   |    once it has applied the entry
        | DigestVerdict{logIndex, digest}            ====> |    to members that differ: the majority's digest
        | <====                 StateRequest{logIndex}     |    repeated until a snapshot starts

  INCARNATIONS. A member has an incarnation number, and its peers persist the highest they have seen. It
  votes only after a quorum has acknowledged its incarnation. If they have seen that number with another boot ID, it was
  started from an old copy of its directory: it may have lost votes and entries, and is treated accordingly.
      member                                        peer
        | Introduction{incarnation, bootId, asks=1}  ====> |    persisted if it is higher
        | <====   Introduction{knownIncarnation, knownBootId} |

  TIMELINE. Each Introduction carries the ID of the sender's timeline.
  Until a peer's Introduction has shown an acceptable timeline ID, a member sends it no Raft message and drops what it sends.

  PROVISIONAL PEERS. A member that was down while others were added does not know them, and one of them may lead. If its
  Introduction shows a different membership at an older log index, the peer sends it all members. It exchanges messages with
  them until it has applied that entry itself; its configuration and its quorums come only from its log.
      member, behind                                peer
        | Introduction{appliedIndex, memberDigest}   ====> |
        | <====  ProvisionalPeer{index, memberId, url} *n |    from a known member, about possibly unknown ones
  A member that listens elsewhere than the member list says names itself, with index 0 and its URLs joined by commas.

  FEATURE LEVEL. Each Introduction carries the sender's levels. When all members
  offer a higher level, the leader writes it to its superblock, and its followers do the same. When all report it as
  their diskLevel, no older release can start on any member's directory, and the leader proposes the level.

  CHANGES. As in client-messages.xml: fields are appended to blocks with sinceVersion, nothing is moved or removed.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.stele.transport.peer.codec"
                   id="7380"
                   version="9"
                   semanticVersion="0.1"
                   description="Stele's peer protocol"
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
        <type name="releaseName" primitiveType="char" length="32" characterEncoding="US-ASCII"/>
    </types>

    <sbe:message name="RaftVote" id="50" sinceVersion="7" description="Requests a vote, or a pre-vote">
        <field name="term" id="1" type="int64"/>
        <field name="logIndex" id="2" type="int64"/>
        <field name="logTerm" id="3" type="int64"/>
        <field name="commit" id="4" type="int64"/>
        <field name="commitTerm" id="5" type="int64"/>
        <field name="preVote" id="6" type="int8"/>
        <field name="lowPriority" id="7" type="int8"/>
        <field name="byTransfer" id="8" type="int8"/>
    </sbe:message>

    <sbe:message name="RaftVoteReply" id="51" sinceVersion="7" description="Grants or refuses a vote, or a pre-vote">
        <field name="term" id="1" type="int64"/>
        <field name="commit" id="2" type="int64"/>
        <field name="commitTerm" id="3" type="int64"/>
        <field name="preVote" id="4" type="int8"/>
        <field name="refused" id="5" type="int8"/>
    </sbe:message>

    <sbe:message name="RaftAppend" id="52" sinceVersion="7" description="Followed by entryCount LogEntry messages, from logIndex + 1 on">
        <field name="term" id="1" type="int64"/>
        <field name="logIndex" id="2" type="int64"/>
        <field name="logTerm" id="3" type="int64"/>
        <field name="commit" id="4" type="int64"/>
        <field name="lossToken" id="5" type="int64"/>
        <field name="entryCount" id="6" type="int32"/>
        <field name="wantsReply" id="7" type="int8"/>
    </sbe:message>

    <sbe:message name="RaftAppendReply" id="53" sinceVersion="7" description="Acknowledges the log up to logIndex, or refuses the append after it">
        <field name="term" id="1" type="int64"/>
        <field name="logIndex" id="2" type="int64"/>
        <field name="retryIndex" id="3" type="int64"/>
        <field name="retryTerm" id="4" type="int64"/>
        <field name="lossToken" id="5" type="int64"/>
        <field name="refused" id="6" type="int8"/>
        <field name="needsSnapshot" id="7" type="int8"/>
        <field name="commitMayWait" id="8" type="int8" sinceVersion="8" description="1: no client of the sender waits for the commit index; absent: 0"/>
    </sbe:message>

    <sbe:message name="RaftHeartbeat" id="54" sinceVersion="7" description="The sender still leads">
        <field name="term" id="1" type="int64"/>
        <field name="commit" id="2" type="int64"/>
        <field name="round" id="3" type="int64"/>
        <field name="roundTripTicks" id="4" type="int64"/>
        <field name="cannotCommit" id="5" type="int8"/>
    </sbe:message>

    <sbe:message name="RaftHeartbeatReply" id="55" sinceVersion="7" description="Confirms a round, and says how well the sender would lead">
        <field name="term" id="1" type="int64"/>
        <field name="commit" id="2" type="int64"/>
        <field name="round" id="3" type="int64"/>
        <field name="syncTicks" id="4" type="int64"/>
        <field name="delayTicks" id="5" type="int64"/>
        <field name="leaderPriority" id="6" type="int64"/>
        <field name="lowPriority" id="7" type="int8"/>
        <field name="ineligible" id="8" type="int8"/>
    </sbe:message>

    <sbe:message name="RaftRead" id="56" sinceVersion="7" description="Requests a read index">
        <field name="term" id="1" type="int64"/>
        <field name="readAttempt" id="2" type="int64"/>
    </sbe:message>

    <sbe:message name="RaftReadReply" id="57" sinceVersion="7" description="logIndex is the read index">
        <field name="term" id="1" type="int64"/>
        <field name="logIndex" id="2" type="int64"/>
        <field name="readAttempt" id="3" type="int64"/>
        <field name="refused" id="4" type="int8"/>
    </sbe:message>

    <sbe:message name="RaftTransfer" id="58" sinceVersion="7" description="Asks the leader to transfer leadership">
        <field name="term" id="1" type="int64"/>
        <field name="transferTarget" id="2" type="int64"/>
    </sbe:message>

    <sbe:message name="RaftCampaignNow" id="59" sinceVersion="7" description="Tells the target of a transfer to campaign">
        <field name="term" id="1" type="int64"/>
    </sbe:message>

    <!-- ID 1 is reserved: releases up to 0.9.0 send all Raft messages with it below feature level 5. -->

    <sbe:message name="LogEntry" id="2" description="One entry of an append; its index follows from its position">
        <field name="term" id="1" type="int64"/>
        <field name="entryType" id="2" type="int8"/>
        <data name="payload" id="3" type="varBytes"/>
    </sbe:message>

    <sbe:message name="ForwardedRequest" id="3" description="A client's request, for the leader">
        <field name="requestId" id="1" type="int64" description="Chosen by the sender; unique within its process"/>
        <field name="term" id="2" type="int64" description="The term in which the sender believes the receiver to lead"/>
        <field name="bootId" id="4" type="int64" description="The sender's boot ID"/>
        <field name="hasPrincipal" id="5" type="uint8" sinceVersion="4" description="1: the frame ends with a principal, see PrincipalEntry"/>
        <field name="unused" id="6" type="uint8" sinceVersion="5" description="Ignored"/>
        <field name="traceIdHigh" id="7" type="int64" sinceVersion="5" description="The sender's span; 0: the request is not sampled"/>
        <field name="traceIdLow" id="8" type="int64" sinceVersion="5"/>
        <field name="spanId" id="9" type="int64" sinceVersion="5"/>
        <field name="timeoutUs" id="10" type="int64" sinceVersion="8" description="How much longer the caller waits; 0: without a limit"/>
        <field name="addressHash" id="11" type="int64" sinceVersion="8" description="Stands for the client's address, so that the leader lets clients take turns; 0: unknown"/>
        <data name="frame" id="3" type="varBytes" description="The request, as the client has sent it"/>
    </sbe:message>

    <sbe:message name="SnapshotChunk" id="5" description="Part of a snapshot">
        <field name="transferId" id="1" type="int64" description="Never used twice"/>
        <field name="sequence" id="2" type="int64" description="Counts from 0"/>
        <field name="logIndex" id="3" type="int64" description="The last entry that the snapshot covers"/>
        <field name="logTerm" id="4" type="int64" description="Its term"/>
        <field name="last" id="5" type="int8" description="1: the data is the state machine's metadata, and this is the last chunk"/>
        <field name="featureLevel" id="7" type="uint16" sinceVersion="4" description="Of the state"/>
        <field name="stateBytes" id="8" type="int64" sinceVersion="9" description="What the state takes in the sender's page file; the receiver refuses chunk 0 if it lacks the space"/>
        <data name="data" id="6" type="varBytes" description="Entries of trees; laid out in SnapshotEntries"/>
    </sbe:message>

    <sbe:message name="SnapshotAck" id="6" description="The progress of a snapshot transfer">
        <field name="transferId" id="1" type="int64"/>
        <field name="sequence" id="2" type="int64" description="The next chunk needed"/>
        <field name="outcome" id="3" type="int8" description="0: continue; 1: installed, or no longer needed; 2: no disk space; 3: verification failed"/>
    </sbe:message>

    <sbe:message name="LeaderDigest" id="10" description="The leader's state as of an entry">
        <field name="term" id="1" type="int64"/>
        <field name="logIndex" id="2" type="int64"/>
        <field name="digestLow" id="3" type="int64"/>
        <field name="digestHigh" id="4" type="int64"/>
        <field name="digestVersion" id="5" type="int16" description="The digest rule; digests of different versions are not compared"/>
        <field name="corrupt" id="6" type="int8" description="1: no majority agrees"/>
    </sbe:message>

    <sbe:message name="DigestReply" id="11" description="The sender's state as of the same entry">
        <field name="term" id="1" type="int64"/>
        <field name="logIndex" id="2" type="int64"/>
        <field name="digestLow" id="3" type="int64"/>
        <field name="digestHigh" id="4" type="int64"/>
    </sbe:message>

    <sbe:message name="DigestVerdict" id="12" description="The receiver's state differs from that of a majority">
        <field name="term" id="1" type="int64"/>
        <field name="logIndex" id="2" type="int64"/>
        <field name="digestLow" id="3" type="int64" description="The majority's"/>
        <field name="digestHigh" id="4" type="int64"/>
    </sbe:message>

    <sbe:message name="LogQuery" id="40" sinceVersion="7" description="From a member of 0.10.0 without a leader; the receiver ignores it">
        <field name="roundId" id="1" type="int64" description="Differs for each survey"/>
        <field name="claimedTerm" id="2" type="int64" description="0, or a term: the receiver answers only once it has durably entered that term for this round, and given up its vote in it"/>
    </sbe:message>

    <!-- ID 41 is reserved: releases up to 0.10.0 answer a LogQuery with it. -->

    <sbe:message name="StateRequest" id="15" description="The sender needs a snapshot; its log is intact">
        <field name="logIndex" id="1" type="int64" description="The lowest acceptable log index"/>
    </sbe:message>

    <sbe:message name="Introduction" id="16" description="The incarnation handshake">
        <field name="incarnation" id="1" type="int64" description="The sender's incarnation number; 0: this process has none yet, or does not know the receiver's timeline ID"/>
        <field name="bootId" id="2" type="int64" description="The sender's boot ID, as in the frame header; may be 0 with incarnation 0"/>
        <field name="knownIncarnation" id="3" type="int64" description="The receiver's highest incarnation that the sender has seen; 0: none"/>
        <field name="knownBootId" id="4" type="int64" description="The boot ID of that incarnation"/>
        <field name="term" id="5" type="int64" description="The sender's"/>
        <field name="asks" id="6" type="int8" description="1: requests the receiver's Introduction"/>
        <field name="appliedIndex" id="7" type="int64" sinceVersion="2" description="The sender's"/>
        <field name="memberDigest" id="8" type="int64" sinceVersion="2" description="Digest of its membership at that index"/>
        <field name="voterCount" id="9" type="int32" sinceVersion="3" description="Voters in that membership, if the sender is one; else 0"/>
        <field name="offeredLevel" id="10" type="uint16" sinceVersion="4" description="Highest feature level that the sender agrees to"/>
        <field name="diskLevel" id="11" type="uint16" sinceVersion="4" description="Feature level in the sender's superblock"/>
        <field name="clusterLevel" id="12" type="uint16" sinceVersion="4" description="Feature level that the sender has applied"/>
        <field name="release" id="13" type="releaseName" sinceVersion="4" description="The sender's version"/>
        <field name="originId" id="14" type="int64" sinceVersion="6" description="ID of the sender's timeline"/>
        <field name="originStatus" id="15" type="uint8" sinceVersion="6" description="0: legacy; 1: provisional; 2: settled"/>
        <field name="leads" id="16" type="int8" sinceVersion="6" description="1: the sender is the leader of its term"/>
        <field name="hasHistory" id="17" type="int8" sinceVersion="6" description="1: the sender has, or has lost, log entries other than entry 1 of term 1"/>
        <field name="lostTerm" id="18" type="int64" sinceVersion="7" description="The term of the sender's unbounded vote floor, until it knows of a later leader; else 0"/>
        <field name="listsVoter" id="19" type="int8" sinceVersion="8" description="1: the sender counts the receiver as a voter"/>
        <field name="vouchedBootId" id="20" type="int64" sinceVersion="8" description="The receiver's boot ID, if the sender is an intact voter that lists it as a read replica, and whose log has no later change of membership; else 0"/>
    </sbe:message>

    <sbe:message name="ProvisionalPeer" id="25" sinceVersion="2" description="A member that the receiver may not know yet">
        <field name="asOfIndex" id="1" type="int64" description="The entry up to which the sender has applied"/>
        <field name="memberId" id="2" type="int64"/>
        <data name="peerUrl" id="3" type="varBytes" description="Where it listens, in UTF-8"/>
    </sbe:message>

    <sbe:message name="ForwardedReply" id="4" description="The leader's reply to a ForwardedRequest">
        <field name="requestId" id="1" type="int64"/>
        <field name="partial" id="2" type="int8" description="1: more frames follow"/>
        <field name="outcome" id="3" type="int8" description="0: there is a frame; 1: the receiver does not lead, and the frame is the request"/>
        <field name="piece" id="5" type="int32" description="Which frame of the reply this is, from 0"/>
        <field name="bootId" id="6" type="int64" description="The boot ID of the process that sent the request"/>
        <data name="frame" id="4" type="varBytes" description="The reply, as for the client"/>
    </sbe:message>
</sbe:messageSchema>
