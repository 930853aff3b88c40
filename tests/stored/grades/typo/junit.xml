<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="raftlab: typo" tests="1" skipped="0" failures="0" errors="1" time="0.000">
    <testsuite name="2A" tests="1" skipped="0" errors="1" failures="0" time="0.000">
        <properties>
            <property name="submission" value="typo"/>
            <property name="state" value="not built"/>
            <property name="score" value="0"/>
            <property name="max-score" value="5"/>
            <property name="seed" value="0x0000000000005eed"/>
            <property name="digest" value="c1336cfa4ddf03f5"/>
            <property name="raftlab" value="0.1.0"/>
        </properties>
        <testcase name="initial-election" classname="raftlab.2A" time="0.000">
            <properties>
                <property name="course-name" value="TestInitialElection2A"/>
                <property name="played" value="0"/>
                <property name="passed" value="0"/>
                <property name="failed" value="0"/>
                <property name="checks-met" value="0"/>
                <property name="virtual-seconds" value="0.000000"/>
                <property name="rpcs" value="0"/>
                <property name="bytes" value="0"/>
                <property name="planned" value="2"/>
                <property name="score" value="0"/>
                <property name="max-score" value="5"/>
                <property name="credit" value="all"/>
                <property name="state" value="not built"/>
                <property name="visibility" value="visible"/>
                <property name="seeds" value="public"/>
            </properties>
            <error message="the submission does not build: error: the solution does not compile:" type="not-built">
error: the solution does not compile:
raft/log.go:77:12: declared and not used: x
the submission is not built
</error>
        </testcase>
    </testsuite>
</testsuites>
