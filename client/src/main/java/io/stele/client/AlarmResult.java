package io.stele.client;

import java.util.List;

/** The active alarms, or the alarm that was disarmed. */
public record AlarmResult(Header header, List<Alarm> alarms) {}
