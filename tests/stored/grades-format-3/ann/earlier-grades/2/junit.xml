<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="raftlab: ann" tests="1" skipped="0" failures="0" errors="0" time="0.000">
    <testsuite name="3A" tests="1" skipped="0" errors="0" failures="0" time="0.000">
        <properties>
            <property name="submission" value="ann"/>
            <property name="state" value="graded"/>
            <property name="score" value="20"/>
            <property name="max-score" value="20"/>
            <property name="seed" value="0x0000000000005eed"/>
            <property name="digest" value="81dfcff996abfe97"/>
            <property name="raftlab" value="0.1.4"/>
            <property name="verdicts" value="course tests: 1/1 passed · rules: no errors"/>
        </properties>
        <testcase name="initial-election" classname="raftlab.3A" time="0.000">
            <properties>
                <property name="course-name" value="TestInitialElection3A"/>
                <property name="played" value="1"/>
                <property name="passed" value="1"/>
                <property name="failed" value="0"/>
                <property name="checks-met" value="1"/>
                <property name="checks-failed" value="0"/>
                <property name="checks-unknown" value="0"/>
                <property name="rule-errors" value="0"/>
                <property name="virtual-seconds" value="3.005000"/>
                <property name="rpcs" value="56"/>
                <property name="bytes" value="16358"/>
                <property name="planned" value="1"/>
                <property name="failure-rate-upper-95" value="0.950000000"/>
                <property name="score" value="20"/>
                <property name="max-score" value="20"/>
                <property name="credit" value="share"/>
                <property name="state" value="complete"/>
                <property name="visibility" value="visible"/>
                <property name="seeds" value="public"/>
            </properties>
        </testcase>
    </testsuite>
</testsuites>
