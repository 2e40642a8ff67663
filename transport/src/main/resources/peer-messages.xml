<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  What Stele's members say to each other, version 4. This file is its specification.

  BYTES. Over Aeron, all integers little endian. How a frame is sealed (checksum, cluster, sender, receiver, life) is
  drawn in PeerFrameDescriptor; what is in it is one message of this schema, and for an append its entries behind it:

      +==================+==============+===========+===========+===
      | seal (48 bytes)  | RaftMessage  | LogEntry  | LogEntry  | …     each: 8 byte messageHeader, block, variable parts
      +==================+==============+===========+===========+===

  Frames may be lost and may come late; nobody waits for one without a timer or a repetition.

  RAFT. The fields are those of consensus.Message; what each type uses of them is drawn there.
      leader                                        follower
        | RaftMessage{APPEND, entryCount=n} LogEntry * n ====> |    bulk lane
        | <====                      RaftMessage{APPEND_REPLY} |    urgent lane, once the entries are durable
        | RaftMessage{HEARTBEAT, round}                  ====> |    urgent lane
        | <====            RaftMessage{HEARTBEAT_REPLY, round} |

  A CLIENT'S REQUEST that has come to a member that does not lead goes to the leader as it is, and the answer comes back
  as it is, in as many frames as it has:
      follower                                      leader
        | ForwardedRequest{requestId} frame              ====> |
        | <==== ForwardedReply{requestId, piece=0, partial=1} frame |
        | <==== ForwardedReply{requestId, piece=1, partial=0} frame |
        | <====      ForwardedReply{requestId, outcome=…}       |   no effect: the request itself comes back, for the next leader
  Either may be repeated on the way: the leader remembers which requests of the sender's life it has taken, the sender
  which piece comes next. When one is lost, the sender says that the outcome is unknown.

  A SNAPSHOT brings a member up to date that needs entries which are in no log any more. Its chunks are the entries of
  the leader's trees as of one log index, in order, and in the end what is known of the whole:
      leader                                        follower
        | SnapshotChunk{transferId, sequence=0}        ====> |    a new transfer id ends the transfer before
        | SnapshotChunk{transferId, sequence=1}        ====> |    so many ahead of what is acknowledged, not more
        | <====  SnapshotAck{transferId, sequence=1}         |    the next one that is wanted; asks again for a lost one
        | SnapshotChunk{sequence=n, last}  the stamp   ====> |
        | <====  SnapshotAck{outcome=1}                      |    installed, durably

  THE STATE'S DIGEST is compared at equal log indexes, with the heartbeats as long as entries are applied. Who differs
  from a majority is told, checks it, stops serving and asks for another state, which comes as a snapshot:
      leader                                        member
        | DigestProbe{logIndex, digest}              ====> |
        | <====            DigestReply{logIndex, digest}   |    once it has applied the entry
        | DigestVerdict{logIndex, digest}            ====> |    to those that differ: what a majority has
        | <====                 StateRequest{logIndex}     |    until a snapshot begins to come

  LIVES. A member counts its lives, and its peers remember the newest one. It votes only after as many have met its
  present life as make up a quorum with it. One that comes with a life which they have met under another name was
  started from an old copy of its directory: it may have forgotten votes and entries, and is treated so.
      member                                        peer
        | Introduction{life, bootId, asks=1}         ====> |    remembered, durably, if it is a newer one
        | <====   Introduction{knownLife, knownBootId}     |

  NEWCOMERS. A member that was away while others were added does not know them, and one of them may lead by now. Whose
  introduction shows other members as of an older entry is told of all whom the sender knows. It listens to them and
  answers, until it has applied that entry itself; its configuration and its quorums come from its log alone.
      member, behind                                peer
        | Introduction{appliedIndex, memberDigest}   ====> |
        | <====  Newcomer{asOfIndex, memberId, peerUrl} *n |    by members that it knows, of those it does not know

  FEATURE LEVEL. Each Introduction carries the sender's levels; a member that sends none is at level 1. When all members
  offer a higher level, the leader writes it to its superblock, and its followers do the same. When all report it as
  their diskLevel, no older release can start on any member's directory, and the leader proposes the level.

  CHANGES. As in client-messages.xml: fields are appended to blocks with sinceVersion, nothing is moved or removed.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.stele.transport.peer.codec"
                   id="7380"
                   version="4"
                   semanticVersion="0.1"
                   description="What Stele's members say to each other"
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

    <sbe:message name="RaftMessage" id="1" description="One message of the consensus core">
        <field name="term" id="1" type="int64"/>
        <field name="logIndex" id="2" type="int64"/>
        <field name="logTerm" id="3" type="int64"/>
        <field name="commit" id="4" type="int64"/>
        <field name="round" id="5" type="int64"/>
        <field name="hint" id="6" type="int64"/>
        <field name="entryCount" id="7" type="int32" description="LogEntry messages that follow"/>
        <field name="messageType" id="8" type="int8" description="Code of consensus.MessageType"/>
        <field name="flag" id="9" type="int8" description="0 or 1"/>
        <field name="entryType" id="10" type="int8" description="Unused: 0 or empty"/>
        <data name="payload" id="11" type="varBytes" description="Unused: 0 or empty"/>
    </sbe:message>

    <sbe:message name="LogEntry" id="2" description="One entry of an append; its index follows from its place">
        <field name="term" id="1" type="int64"/>
        <field name="entryType" id="2" type="int8"/>
        <data name="payload" id="3" type="varBytes"/>
    </sbe:message>

    <sbe:message name="ForwardedRequest" id="3" description="A client's request, for the leader">
        <field name="requestId" id="1" type="int64" description="Of the sender's choice; never used twice in a life"/>
        <field name="term" id="2" type="int64" description="In which the sender takes the receiver to lead"/>
        <field name="bootId" id="4" type="int64" description="The sender's life"/>
        <field name="hasPrincipal" id="5" type="uint8" sinceVersion="4" description="1: the frame ends with a principal, see PrincipalEntry; feature level 2"/>
        <data name="frame" id="3" type="varBytes" description="The request, as the client has sent it"/>
    </sbe:message>

    <sbe:message name="SnapshotChunk" id="5" description="Part of a snapshot">
        <field name="transferId" id="1" type="int64" description="Never used twice"/>
        <field name="sequence" id="2" type="int64" description="Counts from 0"/>
        <field name="logIndex" id="3" type="int64" description="The last entry that the snapshot covers"/>
        <field name="logTerm" id="4" type="int64" description="Its term"/>
        <field name="last" id="5" type="int8" description="1: the data are the stamp, and there is no more"/>
        <field name="featureLevel" id="7" type="uint16" sinceVersion="4" description="Of the state"/>
        <data name="data" id="6" type="varBytes" description="Entries of trees; laid out in SnapshotEntries"/>
    </sbe:message>

    <sbe:message name="SnapshotAck" id="6" description="How far a snapshot has got">
        <field name="transferId" id="1" type="int64"/>
        <field name="sequence" id="2" type="int64" description="The chunk that is wanted next"/>
        <field name="outcome" id="3" type="int8" description="0: go on; 1: installed, or not needed any more; 2: no room for it; 3: not what its stamp says"/>
    </sbe:message>

    <sbe:message name="DigestProbe" id="10" description="The leader's state as of an entry">
        <field name="term" id="1" type="int64"/>
        <field name="logIndex" id="2" type="int64"/>
        <field name="digestLow" id="3" type="int64"/>
        <field name="digestHigh" id="4" type="int64"/>
        <field name="digestVersion" id="5" type="int16" description="What is summed up, and how; others are not compared"/>
        <field name="corrupt" id="6" type="int8" description="1: no majority has one state"/>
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

    <sbe:message name="StateRequest" id="15" description="The sender needs another state; its log is whole">
        <field name="logIndex" id="1" type="int64" description="Not older than this"/>
    </sbe:message>

    <sbe:message name="Introduction" id="16" description="Which life of the sender this is, and what it knows of ours">
        <field name="life" id="1" type="int64" description="Counts the sender's lives"/>
        <field name="bootId" id="2" type="int64" description="What this one is called, as in the seal"/>
        <field name="knownLife" id="3" type="int64" description="The receiver's newest life that the sender has met; 0: none"/>
        <field name="knownBootId" id="4" type="int64" description="What that one is called"/>
        <field name="term" id="5" type="int64" description="The sender's"/>
        <field name="asks" id="6" type="int8" description="1: for the receiver's introduction"/>
        <field name="appliedIndex" id="7" type="int64" sinceVersion="2" description="The sender's"/>
        <field name="memberDigest" id="8" type="int64" sinceVersion="2" description="Of its members as of that entry"/>
        <field name="voterCount" id="9" type="int32" sinceVersion="3" description="Of them, if it is a voter itself; else 0"/>
        <field name="offeredLevel" id="10" type="uint16" sinceVersion="4" description="Highest feature level that the sender agrees to"/>
        <field name="diskLevel" id="11" type="uint16" sinceVersion="4" description="Feature level in the sender's superblock"/>
        <field name="clusterLevel" id="12" type="uint16" sinceVersion="4" description="Feature level that the sender has applied"/>
        <field name="release" id="13" type="releaseName" sinceVersion="4" description="The sender's version"/>
    </sbe:message>

    <sbe:message name="Newcomer" id="25" sinceVersion="2" description="A member that the receiver may not know yet">
        <field name="asOfIndex" id="1" type="int64" description="The entry up to which the sender has applied"/>
        <field name="memberId" id="2" type="int64"/>
        <data name="peerUrl" id="3" type="varBytes" description="Where it listens, in UTF-8"/>
    </sbe:message>

    <sbe:message name="ForwardedReply" id="4" description="What the leader answers to it">
        <field name="requestId" id="1" type="int64"/>
        <field name="partial" id="2" type="int8" description="1: more frames follow"/>
        <field name="outcome" id="3" type="int8" description="0: there is a frame; 1: the receiver does not lead, and the frame is the request (empty before 0.3.0)"/>
        <field name="piece" id="5" type="int32" description="Which frame of the reply this is, from 0"/>
        <field name="bootId" id="6" type="int64" description="The life of the receiver that has asked"/>
        <data name="frame" id="4" type="varBytes" description="The reply, as for the client"/>
    </sbe:message>
</sbe:messageSchema>
