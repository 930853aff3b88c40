<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="raftlab: beats" tests="1" skipped="0" failures="1" errors="0" time="0.000">
    <testsuite name="2A" tests="1" skipped="0" errors="0" failures="1" time="0.000">
        <properties>
            <property name="submission" value="beats"/>
            <property name="state" value="graded"/>
            <property name="score" value="0"/>
            <property name="max-score" value="5"/>
            <property name="seed" value="0x0000000000005eed"/>
            <property name="digest" value="39a8e97c6de12b5a"/>
            <property name="raftlab" value="0.1.0"/>
        </properties>
        <testcase name="initial-election" classname="raftlab.2A" time="0.000">
            <properties>
                <property name="course-name" value="TestInitialElection2A"/>
                <property name="played" value="2"/>
                <property name="passed" value="0"/>
                <property name="failed" value="2"/>
                <property name="checks-met" value="0"/>
                <property name="virtual-seconds" value="2.085784"/>
                <property name="rpcs" value="56"/>
                <property name="bytes" value="728"/>
                <property name="planned" value="2"/>
                <property name="failure-rate-upper-95" value="1.000000000"/>
                <property name="failing-seeds" value="0xac5077fa745c3938, 0xb8e873ca83264b8e"/>
                <property name="score" value="0"/>
                <property name="max-score" value="5"/>
                <property name="credit" value="all"/>
                <property name="state" value="complete"/>
                <property name="visibility" value="visible"/>
                <property name="seeds" value="public"/>
            </properties>
            <failure message="heartbeat rate: 2 of 2 runs failed (at most 100.0 % do, with 95 % confidence); seeds 0xac5077fa745c3938, 0xb8e873ca83264b8e; raftlab replay --go /srv/class/grades/beats/src 2A/initial-election --seed 0xac5077fa745c3938" type="violated">
VIOLATED 2A/initial-election  iteration 1, seed 0xac5077fa745c3938
  heartbeat rate at 001.065167, S2 S1
    S2.1, leader of term 1, sent S1 11 AppendEntries without entries from 000.563063 to 001.065167, within 502.104ms
    a leader may send each peer at most 10 heartbeats per second; one every 100 ms is ideal
  trace   /srv/class/grades/beats/initial-election/000001-0xac5077fa745c3938.log
  repeat  raftlab replay --go /srv/class/grades/beats/src 2A/initial-election --seed 0xac5077fa745c3938

VIOLATED 2A/initial-election  iteration 2, seed 0xb8e873ca83264b8e
  heartbeat rate at 001.020617, S0 S1
    S0.1, leader of term 1, sent S1 11 AppendEntries without entries from 000.518696 to 001.020617, within 501.921ms
    a leader may send each peer at most 10 heartbeats per second; one every 100 ms is ideal
  trace   /srv/class/grades/beats/initial-election/000002-0xb8e873ca83264b8e.log
  repeat  raftlab replay --go /srv/class/grades/beats/src 2A/initial-election --seed 0xb8e873ca83264b8e
</failure>
        </testcase>
    </testsuite>
</testsuites>
