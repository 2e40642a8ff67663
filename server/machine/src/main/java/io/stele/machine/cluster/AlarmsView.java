package io.stele.machine.cluster;

import java.util.List;

/** Read access to the {@link AlarmTable}. */
public interface AlarmsView {
    /** All alarms, by kind and then by member. */
    List<AlarmTable.Alarm> alarms();

    /** Whether any member has raised it. */
    boolean isRaised(int alarm);

    /** The alarm, or null. */
    AlarmTable.Alarm find(int alarm, long memberId);
}
