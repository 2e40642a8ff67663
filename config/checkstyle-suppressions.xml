<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN" "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<!-- Printing is what a command line, its samples and a test's progress are for. -->
<suppressions>
  <suppress checks="RegexpSingleline" files="[\\/](cli|samples|perf|release)[\\/]"/>
  <suppress checks="RegexpSingleline" files="[\\/]target[\\/]"/>
  <!-- Reports and tests name the type of a file system. -->
  <suppress id="mountTable" files="[\\/](perf|test)[\\/]"/>
  <suppress id="testProcess" files="[\\/](src[\\/]main|system-tests[\\/]data)[\\/]"/>
  <!-- Only the packages that applications use need Javadoc on every public method. -->
  <suppress checks="MissingJavadocMethod" files="^(?!.*/src/main/java/io/stele/(client|client/recipes|client/metrics|testkit|testkit/process|spring)/\w+\.java$)"/>
</suppressions>
