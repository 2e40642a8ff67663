package io.stele.client;

import java.util.List;

/**
 * The active alarms, or the alarm that was disarmed.
 *
 * @since 0.1.0
 */
public record AlarmResult(Header header, List<Alarm> alarms) {}
